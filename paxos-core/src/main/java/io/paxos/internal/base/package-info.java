// SPDX-License-Identifier: Apache-2.0
/**
 * Small values and checks that all layers share, and that must not be exported. They depend only on
 * {@code io.paxos.model}. A class belongs here only if two layers need it and neither may use the other.
 */
@NullMarked
package io.paxos.internal.base;

import org.jspecify.annotations.NullMarked;
