// SPDX-License-Identifier: Apache-2.0
/**
 * The interface for transports between members, and an implementation for nodes in one JVM.
 *
 * <p>A transport takes frames from a node's core and delivers them to another node's receiver. Frames may arrive late,
 * twice, out of order or not at all. Sending never blocks or throws. A transport never delivers altered frames.
 */
@NullMarked
package io.paxos.transport;

import org.jspecify.annotations.NullMarked;
