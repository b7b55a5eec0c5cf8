// SPDX-License-Identifier: Apache-2.0
/**
 * The commands {@code log tail}, {@code log copy} and {@code log release}. The copy is an example of a consumer.
 *
 * <p>Pages come from a {@link io.paxos.consumer.LogConsumer}. Each page goes into the file together with the position
 * of the next read. What must never happen: after a crash, the file lacks an entry before its position, or holds an
 * entry twice.
 */
@NullMarked
package io.paxos.examples.consumer;

import org.jspecify.annotations.NullMarked;
