// SPDX-License-Identifier: Apache-2.0
/**
 * Passes the entries of one log, or of all groups, to the application exactly once. Begin with {@link
 * io.paxos.consumer.LogConsumer}.
 *
 * <p>In: pages from a {@link io.paxos.LogReader}, and the positions that the application has stored. Out: each page
 * with its position to the application's {@link io.paxos.consumer.PageStore}, and holds to the nodes.
 *
 * <p>What must never happen: a page does not begin at the stored position, or a hold passes that position.
 */
@NullMarked
package io.paxos.consumer;

import org.jspecify.annotations.NullMarked;
