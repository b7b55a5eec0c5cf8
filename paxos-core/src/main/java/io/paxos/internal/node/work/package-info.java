// SPDX-License-Identifier: Apache-2.0
/**
 * One node without threads: the driver, and the workers between it and the disk or the state machine. Production, the
 * simulator and the tests all run this code. Their part is called the <em>owner</em>: it supplies queues and time.
 *
 * <pre>
 *   inbox ──▶ NodeCore ──┬─ writes, log reads ────────▶ JournalTasks ──┐
 *     ▲                  ├─ slots, reads, captures ───▶ TaskApplier ───┤
 *     │                  └─ pieces of snapshots ──────▶ SnapshotTasks ─┤
 *     └──────────────────────────── reports ───────────────────────────┘
 * </pre>
 *
 * <p>In: inputs for the driver, and batches of tasks. Out: tasks for the owner's queues, and reports for its inbox.
 *
 * <p>{@code NodeWorkers} selects a {@code StateKeeper}, for memory or for a store. The workers treat all keepers alike.
 *
 * <p>The core and each worker are serial: one thread at a time may run them, but it need not be the same thread. They
 * keep no queue, lock or timer, so a pool can run the workers of many nodes.
 *
 * <p>What must never happen: a write is reported before it is forced, or a task overtakes an earlier one of its queue.
 */
@NullMarked
package io.paxos.internal.node.work;

import org.jspecify.annotations.NullMarked;
