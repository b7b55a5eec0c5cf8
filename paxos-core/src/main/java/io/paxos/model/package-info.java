// SPDX-License-Identifier: Apache-2.0
/**
 * The values of the API. Most applications need six of them:
 *
 * <ul>
 *   <li>{@link io.paxos.model.ClusterId}: the name of a cluster
 *   <li>{@link io.paxos.model.NodeId}: the name of a node
 *   <li>{@link io.paxos.model.Entry}: a command as the state machine receives it
 *   <li>{@link io.paxos.model.Position}: the place of a command in the log
 *   <li>{@link io.paxos.model.SessionId}: the sender of a command
 *   <li>{@link io.paxos.model.QuorumSystem}: the sets of voters that can decide
 * </ul>
 *
 * <p>Constructors reject impossible values.
 */
@NullMarked
package io.paxos.model;

import org.jspecify.annotations.NullMarked;
