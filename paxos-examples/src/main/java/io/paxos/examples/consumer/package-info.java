// SPDX-License-Identifier: Apache-2.0
/**
 * An example consumer that copies the log into a file: {@code java -jar paxos-kv.jar log copy}.
 *
 * <p>Pages come from a {@link io.paxos.consumer.LogConsumer}. Each page goes into the file together with the position
 * of the next read. What must never happen: after a crash, the file lacks an entry before its position, or holds an
 * entry twice.
 */
@NullMarked
package io.paxos.examples.consumer;

import org.jspecify.annotations.NullMarked;
