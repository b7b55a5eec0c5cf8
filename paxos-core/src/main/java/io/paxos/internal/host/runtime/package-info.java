// SPDX-License-Identifier: Apache-2.0
/**
 * Runs a host with real threads and files. Its replicas run the tasks of {@code node.runtime} on {@code SharedThreads}.
 *
 * <pre>
 *   paxos-n1-cores-*    run the drivers, one thread per two processors
 *   paxos-n1-apply-*    run the fast state machines, one thread per two processors
 *   paxos-n1-hostlog    writes and forces the host log
 *   paxos-n1-workers-*  run all other tasks; the pool grows while tasks block
 *   paxos-n1-timer      gives each task its ticks
 *   paxos-n1-agent      follows the placement; starts and deletes replicas through paxos-n1-agent-disk
 * </pre>
 *
 * <p>A shared thread of a host is a <em>lane</em>. It runs all its ready groups in one <em>pass</em>, and only then
 * wakes other threads and flushes each connection. A slow state machine moves to a worker. If a call hangs, another
 * thread takes over its lane.
 *
 * <p>To save a thread switch, a thread that delivers an input may run an idle relay itself ({@code RelayThread}). The
 * relay never calls the application.
 *
 * <p>What must never happen: a blocked state machine stalls another group.
 */
@NullMarked
package io.paxos.internal.host.runtime;

import org.jspecify.annotations.NullMarked;
