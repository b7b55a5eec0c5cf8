// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.Slots;
import io.paxos.internal.model.Value;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.model.SessionId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The members, ballots, values and durable states that step tests begin with. */
public final class Given {

    public static final MemberId A = member(1);
    public static final MemberId B = member(2);
    public static final MemberId C = member(3);
    public static final MemberId D = member(4);
    public static final MemberId E = member(5);
    /** A node outside every membership of these tests. */
    public static final MemberId NON_MEMBER = member(99);

    public static final FoundingId FOUNDING = new FoundingId(0xf0, 0x0d);
    public static final QuorumSystem MAJORITY = new QuorumSystem.Majority();
    public static final int ALPHA = 64;

    private Given() {}

    public static MemberId member(int number) {
        return new MemberId(new NodeId(number), new Incarnation(0xaa0000000000_0000L + number));
    }

    public static Membership members(int count) {
        return members(count, MAJORITY, ALPHA);
    }

    public static Membership members(int count, QuorumSystem quorums, int alpha) {
        List<MemberId> voters = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            voters.add(member(i));
        }
        return new Membership(1, voters, List.of(), quorums, alpha);
    }

    static FoundingPlan plan(Membership membership) {
        return new FoundingPlan(
                membership.voters().stream().map(MemberId::node).toList(),
                membership.learners(),
                membership.quorums(),
                membership.alpha());
    }

    public static Ballot ballot(long round, MemberId owner) {
        return new Ballot(round, owner);
    }

    public static Command command(long sequence, String text) {
        return new Command(
                Command.Kind.COMMAND, SessionId.ofNode(A), 1, sequence, 0, text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns a batch of one command with timestamp 0. */
    public static Value value(String text) {
        return value(text, 0);
    }

    public static Value value(String text, long stampMillis) {
        return value(1, text, stampMillis);
    }

    public static Value value(long sequence, String text, long stampMillis) {
        return new Batch(0, stampMillis, 0, List.of(command(sequence, text))).encode();
    }

    public static Value noOp(long stampMillis) {
        return Batch.noOp(stampMillis).encode();
    }

    public static Proposal proposal(long slot, Ballot ballot, String text) {
        return new Proposal(slot, ballot, value(text));
    }

    public static SlotRange slots(long first, long last) {
        return new SlotRange(first, last);
    }

    public static SlotRange slot(long slot) {
        return new SlotRange(slot, slot);
    }

    public static SlotRange upFrom(long first) {
        return new SlotRange(first, Slots.MAX);
    }

    public static Memberships memberships(MemberId self, Membership membership) {
        return new Memberships(memory(self, membership).state());
    }

    public static PeerClaims noHost() {
        return new PeerClaims(Timing.DEFAULT, memberships(A, members(1)));
    }

    public static Memory memory(MemberId self, Membership membership) {
        return new Memory(self, membership);
    }

    /** Builds the durable state of a member at startup, directly or by replaying records. */
    public static final class Memory {
        private final MemberId self;
        private @Nullable Founding founding;
        private boolean activated = true;
        private Ballot promised = Ballot.NONE;
        private long attempt;
        private long floor;
        private long knownChosen;
        private long timeMillis;
        private final TreeMap<Long, Proposal> votes = new TreeMap<>();
        private final TreeMap<Long, Proposal> chosen = new TreeMap<>();
        private List<SlotRange> unknown = List.of();
        private boolean voteless;
        private @Nullable MembershipHistory history;

        private Memory(MemberId self, Membership membership) {
            this.self = self;
            this.founding = new Founding(FOUNDING, membership);
        }

        public Memory promised(Ballot ballot, long attempt) {
            this.promised = ballot;
            this.attempt = attempt;
            return this;
        }

        public Memory floor(long floor) {
            this.floor = floor;
            return this;
        }

        public Memory known(long slot, long timeMillis) {
            this.knownChosen = slot;
            this.timeMillis = timeMillis;
            return this;
        }

        public Memory votes(Proposal... proposals) {
            for (Proposal vote : proposals) {
                votes.put(vote.slot(), vote);
            }
            return this;
        }

        public Memory chosen(Proposal... proposals) {
            for (Proposal each : proposals) {
                chosen.put(each.slot(), each);
            }
            return this;
        }

        public Memory unknown(SlotRange... ranges) {
            this.unknown = List.of(ranges);
            return this;
        }

        /** Marks the directory as one without a vote, such as the replacement of a lost one. */
        public Memory voteless() {
            this.voteless = true;
            return this;
        }

        /** Replays these writes, as a restart would. */
        public Memory after(List<DurableRecord> writes) {
            for (DurableRecord write : writes) {
                after(write);
            }
            return this;
        }

        private void after(DurableRecord write) {
            switch (write) {
                case DurableRecord.Promised promise -> promised(promise.ballot(), promise.attempt());
                case DurableRecord.Accepted vote -> {
                    Ballot at = vote.proposal().ballot();
                    if (at.isAbove(promised)) {
                        promised(at, 0);
                    }
                    votes(vote.proposal());
                }
                case DurableRecord.Chosen value -> chosen(value.proposal());
                case DurableRecord.KnownChosen mark -> {
                    Proposal last = chosen.getOrDefault(mark.slot(), votes.get(mark.slot()));
                    known(mark.slot(), last == null ? timeMillis : Batch.agreedTimeMillisOf(last.value()));
                    votes.headMap(mark.slot(), true).clear();
                    chosen.headMap(mark.slot(), true).clear();
                }
                case DurableRecord.FoundingAdopted adopted -> founding = adopted.founding();
                case DurableRecord.FoundingActivated _ -> activated = true;
                case DurableRecord.MembershipUpdated updated -> {
                    history = updated.history();
                    voteless &= !history.hasVoter(self);
                }
                default -> throw new IllegalArgumentException("the core does not write " + write);
            }
        }

        public DurableState state() {
            return new DurableState(
                    self,
                    1,
                    founding,
                    activated,
                    promised,
                    attempt,
                    floor,
                    knownChosen,
                    timeMillis,
                    List.copyOf(votes.values()),
                    List.copyOf(chosen.values()),
                    unknown,
                    voteless,
                    history);
        }
    }

    /** Returns the state of a newly formatted member. */
    public static Memory fresh(MemberId self) {
        Memory memory = new Memory(self, members(1));
        memory.founding = null;
        memory.activated = false;
        return memory;
    }
}
