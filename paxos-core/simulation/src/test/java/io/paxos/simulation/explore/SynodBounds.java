// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.model.Membership;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.List;

/**
 * A bounded configuration of single-decree Paxos. Events without a bound can occur in any order and any number of
 * times.
 *
 * @param group the voters n1, n2, …, and their quorums
 * @param proposers the number of voters that propose, counted from n1; the others are interchangeable
 * @param attempts the total number of attempts, and so of ballots, in one run
 * @param crashes the total number of crashes in one run, each followed by a restart
 * @param slowDisk whether a write may stay unforced and be lost in a crash; if false, its own step forces it
 * @param refusals whether the network delivers {@code Rejected}
 * @param notices whether the network delivers {@code Chosen}
 * @param reads whether an attempt may also be a read
 */
public record SynodBounds(
        Membership group,
        int proposers,
        int attempts,
        int crashes,
        boolean slowDisk,
        boolean refusals,
        boolean notices,
        boolean reads) {

    public SynodBounds {
        if (proposers < 1 || proposers > group.voters().size()) {
            throw new IllegalArgumentException("proposers: " + proposers + " is outside the allowed range 1.."
                    + group.voters().size());
        }
    }

    /**
     * Returns a configuration with a slow disk and all kinds of messages, but without crashes and reads.
     *
     * @param members the number of voters
     * @param quorums the quorum system
     * @param proposers the number of voters that propose, counted from n1
     * @param attempts the number of ballots
     */
    public static SynodBounds of(int members, QuorumSystem quorums, int proposers, int attempts) {
        List<MemberId> voters = new ArrayList<>();
        for (int number = 1; number <= members; number++) {
            voters.add(new MemberId(new NodeId(number), new Incarnation(number)));
        }
        Membership group = new Membership(1, voters, List.of(), quorums, 1);
        return new SynodBounds(group, proposers, attempts, 0, true, true, true, false);
    }

    /** Returns a copy that allows this number of crashes. */
    public SynodBounds crashes(int count) {
        return new SynodBounds(group, proposers, attempts, count, slowDisk, refusals, notices, reads);
    }

    /** Every write is forced in the step that asks for it. */
    public SynodBounds fastDisk() {
        return new SynodBounds(group, proposers, attempts, crashes, false, refusals, notices, reads);
    }

    /** Each {@code Rejected} is lost. */
    public SynodBounds withoutRefusals() {
        return new SynodBounds(group, proposers, attempts, crashes, slowDisk, false, notices, reads);
    }

    /** Each {@code Chosen} is lost. */
    public SynodBounds withoutNotices() {
        return new SynodBounds(group, proposers, attempts, crashes, slowDisk, refusals, false, reads);
    }

    /** Attempts may be reads. */
    public SynodBounds withReads() {
        return new SynodBounds(group, proposers, attempts, crashes, slowDisk, refusals, notices, true);
    }

    @Override
    public String toString() {
        return "N = " + group.voters().size() + ", " + group.quorums() + ", " + attempts + " ballots by " + proposers
                + " proposers, " + crashes + " crashes, " + (slowDisk ? "slow" : "fast") + " disk"
                + (refusals ? "" : ", refusals lost") + (notices ? "" : ", notices lost") + (reads ? ", reads" : "");
    }
}
