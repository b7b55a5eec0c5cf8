// SPDX-License-Identifier: Apache-2.0
/**
 * Connects the protocol core to its environment. Decides what to write, when to send, what to apply and what to retry.
 * The runtime runs this code with real threads and clocks, and the simulator runs it in virtual time.
 *
 * <pre>
 *   frames, submissions, "forced", "applied"        records to the journal, frames to the transport
 *              │                                                ▲
 *              ▼                                                │
 *      FrameFilter ──▶ Driver ──▶ Replica.step ──▶ Driver ──▶ ReleaseQueue
 *                        │                           └──────────┐
 *                  NodeSession ◀── applied ── LogApplier ◀── ApplyFeed
 * </pre>
 *
 * <p>Begin with {@code Driver}, which holds the order of an iteration. A {@code StatePolicy} decides everything that
 * differs between a state in memory and a store.
 *
 * <p>One thread at a time uses these classes. Only {@link io.paxos.internal.node.driver.command.SubmissionLimiter} is
 * thread-safe.
 *
 * <p>What must never happen here: using a clock, thread, file or logger; blocking; sending a message before the writes
 * that it reveals are forced; applying a slot twice or out of order.
 */
@NullMarked
package io.paxos.internal.node.driver;

import org.jspecify.annotations.NullMarked;
