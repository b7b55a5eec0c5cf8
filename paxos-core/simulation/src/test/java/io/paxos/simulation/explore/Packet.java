// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.model.MemberId;

/**
 * A message in flight.
 *
 * @param from the sender
 * @param to the receiver
 * @param message the content
 * @param <M> family of messages
 */
public record Packet<M>(MemberId from, MemberId to, M message) {}
