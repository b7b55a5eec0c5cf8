// SPDX-License-Identifier: Apache-2.0
/**
 * The durable acceptor log, and its inspection.
 *
 * <p>In: {@link io.paxos.internal.model.DurableRecord}s, in the order in which the core produced them. Out: the
 * recovered state, and pages of chosen values. A crash must never lose a record that was reported as forced. A damaged
 * record must never be treated as absent.
 */
@NullMarked
package io.paxos.internal.journal;

import org.jspecify.annotations.NullMarked;
