// SPDX-License-Identifier: Apache-2.0
/**
 * Publishes the metrics of a node through Micrometer. The application supplies {@code io.micrometer:micrometer-core}.
 * No other package may use this one, because the library must run without Micrometer.
 */
package io.paxos.micrometer;
