// SPDX-License-Identifier: Apache-2.0
/**
 * Runs one node with real threads, a clock and files. {@code NodeAssembly} creates its parts, and {@code NodeRuntime}
 * accepts its requests.
 *
 * <pre>
 *   paxos-n1-core       runs the driver on each tick and for local callers; other threads may run it too
 *   paxos-n1-journal    appends all waiting records with one fsync
 *   paxos-n1-apply      applies slots, and runs reads and captures between them
 *   paxos-n1-read       reads the log and snapshots, for other members and for the replay at startup
 *   paxos-n1-snapshot   writes snapshots and stores received ones
 *   paxos-n1-restore    builds a new state while its snapshot arrives; started for each transfer, also on a host
 *   paxos-n1-stop       watches the core, and shuts the node down after a close or failure
 *   paxos-n1-callbacks  completes futures; started on demand, with a watchdog that replaces it if it blocks
 *   paxos-n1-events     notifies the listener; started on demand
 * </pre>
 *
 * <p>In: frames, commands and reads. Out: frames, file writes, calls of the state machine, and results.
 *
 * <p>What must never happen: one thread dies while the node still appears healthy, or an interrupt closes a file.
 *
 * <p>The leader forces on its journal thread, so that a slow disk does not delay heartbeats. A follower with a fast
 * disk may force small writes on its I/O thread. Callbacks and {@code apply} have a thread each, because either may
 * block. After a long pause, a node processes its inbox before any timer fires.
 *
 * <p>To save a thread switch, a thread that delivers an input may run an idle core itself ({@code CoreLock}).
 */
@NullMarked
package io.paxos.internal.node.runtime;

import org.jspecify.annotations.NullMarked;
