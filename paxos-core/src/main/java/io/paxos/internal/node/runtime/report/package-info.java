// SPDX-License-Identifier: Apache-2.0
/**
 * Observes a running node: its status, counters, timers, log lines, stalls and events for the Flight Recorder.
 *
 * <p>What must never happen: an observer changes a decision of the node, or a reader of the status waits for the core.
 */
@NullMarked
package io.paxos.internal.node.runtime.report;

import org.jspecify.annotations.NullMarked;
