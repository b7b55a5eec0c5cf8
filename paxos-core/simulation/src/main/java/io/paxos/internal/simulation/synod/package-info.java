// SPDX-License-Identifier: Apache-2.0
/**
 * Single-decree Paxos: the rules of {@code protocol} for one value, without a log, a leader or a clock. Each role is an
 * immutable record, and a step returns the next record with its effects.
 * <pre>
 *   propose, read, a message                      Step(next, effects)
 *        │                                                    ▲
 *        ▼                                                    │    Effects
 *   the caller ─────────▶ Member ┬── Proposer   which value?  │    ├── writes           forced in this order
 *     (keeps the                 ├── Acceptor   promise, vote │    ├── sendNow          depends on no unforced write
 *      next Member)              └── Learner    chosen yet?   │    └── sendAfterWrites  reveals a promise or a vote
 *                                     └───────────────────────┘
 * </pre>
 *
 * <p>Read in this order: {@link io.paxos.internal.simulation.synod.SynodMessage},
 * {@link io.paxos.internal.simulation.synod.Acceptor}, {@link io.paxos.internal.simulation.synod.Proposer},
 * {@link io.paxos.internal.simulation.synod.Learner}, {@link io.paxos.internal.simulation.synod.Member}. The model
 * checker in {@code simulation.explore} explores all interleavings of small configurations.
 * {@link io.paxos.internal.simulation.synod.FastMember} adds Fast Paxos to these roles.
 *
 * <p>What must never happen here: using a clock, thread, file, socket, logger, global randomness or hash order. This
 * package is an introduction to the protocol, so it must also stay easy to read.
 *
 * <p>Fast Paxos is not a mode of the log. It saves the forwarding only while commands rarely overlap. With majority
 * elections, its fast quorum is three of three nodes, or four of five. The log's reads, leases and agreed time also
 * need a leader.
 */
@NullMarked
package io.paxos.internal.simulation.synod;

import org.jspecify.annotations.NullMarked;
