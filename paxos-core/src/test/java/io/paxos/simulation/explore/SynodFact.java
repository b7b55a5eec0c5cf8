// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.model.MemberId;
import io.paxos.synod.Vote;

/**
 * Records permanently that a member of single-decree Paxos forced a vote to its disk.
 *
 * @param member the voter
 * @param vote the ballot and the value
 */
public record SynodFact(MemberId member, Vote vote) {}
