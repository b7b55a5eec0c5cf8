// SPDX-License-Identifier: Apache-2.0
/**
 * Checks the histories of clients, independently of Paxos. A history goes in, and a verdict comes out.
 * <pre>
 *   simulated clients, or threads of a test
 *        │ invoke, respond, acknowledge, leave open                      │ writes and reads, as they happen
 *        ▼                                                               ▼
 *   History ──▶ LinearizabilityChecker ◀── Model                    ClientOracle ──▶ one ClientRule each:
 *                 │ one key at a time        Register, CasRegister,                  NoPhantomValues
 *                 ▼                          Counter,                                OneEffectPerIdentity
 *               LogReplay; if it fails,      KeyValue of any of them                 MonotoneReads
 *               LinearizationSearch                                                  ReadYourWrites
 *                 │                                                                  RealTimeOrder
 *                 ▼                                                                     │
 *   Verdict: Linearizable (an order), NotLinearizable (where it breaks),                ▼
 *            Undecided (why)                                                         Violation
 * </pre>
 *
 * <p>The checker searches and can end undecided. The oracle needs no search, but finds fewer violations.
 *
 * <p>An incomplete search must never report "linearizable". Verdicts must be reproducible. The search uses no threads,
 * no clock and only bounded memory.
 */
@NullMarked
package io.paxos.internal.simulation.check;

import org.jspecify.annotations.NullMarked;
