// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.synod;

/**
 * The result of passing one input to a Paxos role, such as an {@link Acceptor}.
 *
 * @param next the role's state after the step
 * @param effects the writes and messages that the caller must execute
 * @param <S> the type of the role
 */
public record Step<S>(S next, Effects effects) {}
