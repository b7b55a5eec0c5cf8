// SPDX-License-Identifier: Apache-2.0
/**
 * Creates spans through OpenTelemetry. The application supplies {@code io.opentelemetry:opentelemetry-api}. No other
 * package may use this one, because the library must run without OpenTelemetry.
 */
package io.paxos.opentelemetry;
