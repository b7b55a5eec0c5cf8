// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/**
 * One start of a group's replica on this host. After a move or a restart of the replica, its node refuses all calls.
 * So look the group up for each use, with {@link PaxosHost#group}.
 *
 * <p>If the replica moves away, the outcomes of its open commands are unknown. Commands sent through {@link
 * PaxosHost#log} continue on another replica. A replica ignores {@link StateMachine#appliesQuickly}, so that a hanging
 * state machine blocks no other.
 *
 * @param node the replica. Only the host closes it and changes its membership
 * @param stateMachine the state. Read it only inside {@link PaxosNode#read}
 */
public record HostedGroup<M extends StateMachine>(int number, PaxosNode node, M stateMachine) {}
