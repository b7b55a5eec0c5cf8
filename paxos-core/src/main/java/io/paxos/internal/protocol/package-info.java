// SPDX-License-Identifier: Apache-2.0
/**
 * The pure Multi-Paxos core: {@code Effects step(Event)}. The same state, events and seed produce identical effects.
 * <pre>
 *              Event                                       Effects
 *   message arrived ──┐                              ┌── writes           to the journal, in this order
 *   time is now t   ──┤    ┌──────────────────┐      ├── sendNow          depends on no unforced write
 *   commands        ──┼──▶ │     Replica      │ ───▶ ├── sendAfterWrites  reveals a promise or a vote
 *                     │    │ Acceptor Proposer│      ├── chosen           contiguous, in order, to be applied
 *                     │    │ Learner Election │      └── notices          leadership, refusals, page reads
 *                     ┘    │ CatchUp Founding │
 *                          └──────────────────┘
 * </pre>
 *
 * <p>What must never happen here: reading a clock, starting a thread, using a file or socket, logging, using global
 * randomness, iterating in hash order, or re-entering a step. The three roles are the packages {@code proposer},
 * {@code acceptor} and {@code learner}. This package joins them, and adds elections and membership changes.
 *
 * <p>The protocol differs from the papers in these points:
 * <ul>
 *   <li>A promise carries only the votes after the chosen prefix, which bounds its size.
 *   <li>A node's own answers count only after the force, because it may crash.
 *   <li>An acceptor does not vote in a slot that it knows as chosen, because the proposal may differ.
 *   <li>A candidate fetches chosen values instead of proposing them again, which saves a round.
 *   <li>A ballot includes the incarnation, so that a wiped node cannot reuse one.
 *   <li>A new leader proposes one slot even without gaps, which shows that it can choose values.
 *   <li>Only the running maximum of the timestamps increases, because an old value can be chosen late.
 *   <li>Each set of voters gets its own ballot, so that recovery, reads and leases follow one rule.
 * </ul>
 *
 * <p>Every voter votes at once, so that the leader can use the fastest follower. The leader limits its timestamps, and
 * the apply step does not correct them, so that members of different versions agree.
 */
@NullMarked
package io.paxos.internal.protocol;

import org.jspecify.annotations.NullMarked;
