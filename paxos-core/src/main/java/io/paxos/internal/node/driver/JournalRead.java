// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.model.SlotRange;

/**
 * A request to read a page of chosen values from the journal. {@link Driver#onChosenRead} receives the result.
 *
 * @param id matches the result to the request
 * @param slots the slots to read, all known chosen
 * @param bytesMax maximum total size of the values; the first value may exceed it
 */
public record JournalRead(long id, SlotRange slots, int bytesMax) {}
