// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.simulation.synod.Vote;
import io.paxos.model.MemberId;

/**
 * Records permanently that a member of single-decree Paxos forced a vote to its disk.
 *
 * @param member the voter
 * @param vote the ballot and the value
 */
public record SynodFact(MemberId member, Vote vote) {}
