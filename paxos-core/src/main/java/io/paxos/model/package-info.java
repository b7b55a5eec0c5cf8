// SPDX-License-Identifier: Apache-2.0
/**
 * Value types: members, ballots, slots and quorums. Applications need six of them:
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
 * <p>The other types are public because transports, client servers and diagnostics use them. Later versions keep
 * them too.
 *
 * <p>Constructors reject impossible values. This package depends on no other package of the library. It uses no clock,
 * thread, file, socket or randomness.
 */
@NullMarked
package io.paxos.model;

import org.jspecify.annotations.NullMarked;
