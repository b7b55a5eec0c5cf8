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
 * randomness, iterating in hash order, or re-entering a step. Each protocol role has its own file.
 */
@NullMarked
package io.paxos.protocol;

import org.jspecify.annotations.NullMarked;
