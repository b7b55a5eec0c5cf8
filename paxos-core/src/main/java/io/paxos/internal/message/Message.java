// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.message;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.MemberAddress;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.Slots;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The messages between members. The {@link MessageFrame} around a message names its sender.
 *
 * <p>A <em>ballot</em> corresponds to a term in Raft, a <em>slot</em> to a log index, and the <em>known-chosen
 * prefix</em> to the commit index. A member's <em>promise</em> is the ballot below which it rejects all proposals. To
 * <em>vote</em> is to accept a value for a slot. A {@link Founding} is the result of bootstrapping a cluster. A member
 * is <em>activated</em> once it knows that all voters have stored (adopted) the founding.
 *
 * <p>A reply identifies its request by ballot and slot, or by a nonce. So late and duplicated replies are harmless.
 * Acknowledgements of accepts and heartbeats carry the sender's promise. Refusals of ballots and commands carry the
 * sender's leader and its known-chosen prefix.
 */
public sealed interface Message {

    // ---- founding: precedes all promises -------------------------------------------------------------------

    /**
     * Announces a voter and its founding state. Sent repeatedly to the other founding voters until activation.
     *
     * @param adopted the founding that the sender adopted, or {@link FoundingId#NONE}
     * @param configuration checksum of the sender's configuration of the initial membership; a receiver that is not yet
     *     activated stops if its own differs
     */
    record FoundingGreeting(FoundingId adopted, long configuration) implements Message {}

    /** The founder, which is the voter with the lowest id, asks the receiver to adopt this founding. */
    record FoundingOffer(Founding founding) implements Message {}

    /** Confirms that the sender has durably adopted the founding. */
    record FoundingAdopted(FoundingId id) implements Message {
        public FoundingAdopted {
            requireFounding(id);
        }
    }

    /** Reports that all voters have adopted the founding, so voting may begin. Any activated member can send it. */
    record FoundingActivation(FoundingId id) implements Message {
        public FoundingActivation {
            requireFounding(id);
        }
    }

    /**
     * An activated member's answer to a node outside its founding, such as a member whose disk was wiped.
     *
     * @param id the sender's founding
     */
    record FoundingRefusal(FoundingId id) implements Message {
        public FoundingRefusal {
            requireFounding(id);
        }
    }

    // ---- following without a vote --------------------------------------------------------------------------

    /**
     * Asks a voter for its founding, leader and known-chosen prefix. Learners and nodes that have rejoined without a
     * vote send it periodically, to one voter at a time. A cluster's only voter sends it to configured non-members.
     *
     * @param adopted the founding that the sender follows, or {@link FoundingId#NONE}
     */
    record FollowRequest(FoundingId adopted) implements Message {}

    /**
     * An activated member's answer to a {@link FollowRequest}.
     *
     * @param founding the sender's founding
     * @param leader the ballot of the leader, which may be the sender; {@link Ballot#NONE} if unknown
     * @param knownChosen the sender's known-chosen prefix
     */
    record FollowAnswer(Founding founding, Ballot leader, long knownChosen) implements Message {
        public FollowAnswer {
            Slots.requirePrefix(knownChosen);
        }
    }

    // ---- election: nothing durable changes -----------------------------------------------------------------

    /**
     * Asks whether the receiver would promise a new ballot (Raft: pre-vote).
     *
     * @param nonce identifies this canvass
     * @param knownChosen the candidate's known-chosen prefix
     */
    record Canvass(long nonce, long knownChosen) implements Message {
        public Canvass {
            Slots.requirePrefix(knownChosen);
        }
    }

    /**
     * The answer to a canvass.
     *
     * @param nonce the nonce of the canvass
     * @param granted whether the sender would promise
     * @param promised the sender's promise
     * @param leader the ballot of the sender's leader, or {@link Ballot#NONE}
     * @param knownChosen the sender's known-chosen prefix
     */
    record CanvassReply(long nonce, boolean granted, Ballot promised, Ballot leader, long knownChosen)
            implements Message {
        public CanvassReply {
            Slots.requirePrefix(knownChosen);
        }
    }

    // ---- phase 1 -------------------------------------------------------------------------------------------

    /**
     * Phase 1a (Paxos Made Simple, section 2.2): requests a promise and the receiver's votes.
     *
     * @param ballot the ballot to promise
     * @param attempt the nonce of this leadership attempt
     * @param from the first slot that the {@link Promise} should report
     */
    record Prepare(Ballot ballot, long attempt, long from) implements Message {
        public Prepare {
            requireBallot(ballot);
            Slots.requireSlot(from);
        }
    }

    /**
     * Phase 1b: one part (page) of a promise, which may list too many votes for one message. The page counts towards a
     * quorum only for slots in {@code covered} that are not in {@code unknown}. Slots up to {@code knownChosen} are
     * chosen, and the proposer must fetch their values.
     *
     * @param ballot the ballot of the prepare
     * @param attempt the nonce of the prepare
     * @param covered the slots that this page reports; ends at {@link Slots#MAX} on the last page
     * @param floor the slot up to which a snapshot replaces the sender's log
     * @param knownChosen the part of the known-chosen prefix that the sender can serve
     * @param votes the sender's last votes in the covered slots above the prefix, in slot order
     * @param chosen known-chosen values in the covered slots above the prefix, in slot order; they override votes
     * @param unknown covered slots whose vote or value may have been lost
     */
    record Promise(
            Ballot ballot,
            long attempt,
            SlotRange covered,
            long floor,
            long knownChosen,
            List<Proposal> votes,
            List<Proposal> chosen,
            List<SlotRange> unknown)
            implements Message {
        public Promise {
            requireBallot(ballot);
            Slots.requirePrefix(floor);
            Slots.requirePrefix(knownChosen);
            votes = List.copyOf(votes);
            chosen = List.copyOf(chosen);
            unknown = List.copyOf(unknown);
            requireAscending("votes", votes, covered);
            requireAscending("chosen", chosen, covered);
            requireAscending(unknown, covered);
        }

        public boolean isLast() {
            return covered.last() == Slots.MAX;
        }
    }

    // ---- phase 2 -------------------------------------------------------------------------------------------

    /** Phase 2a: asks the receiver to vote for the proposal. */
    record Accept(Proposal proposal) implements Message {}

    /**
     * Phase 2b: the sender has durably voted at {@code ballot} in every slot of the range.
     *
     * @param ballot the ballot of the accepts
     * @param slots one or more consecutive slots
     * @param promised the sender's promise
     * @param knownChosen the sender's known-chosen prefix
     */
    record Accepted(Ballot ballot, SlotRange slots, Ballot promised, long knownChosen) implements Message {
        public Accepted {
            requireBallot(ballot);
            Slots.requirePrefix(knownChosen);
        }
    }

    /**
     * Rejects a prepare or an accept. Usually the sender has promised a higher ballot, or knows that the slot is
     * chosen.
     *
     * @param ballot the ballot of the rejected message
     * @param attempt the nonce of the rejected prepare; 0 for an accept
     * @param slot the slot of the rejected message
     * @param promised the sender's promise
     * @param leader the ballot of the sender's live leader, or {@link Ballot#NONE}
     * @param knownChosen the sender's known-chosen prefix
     */
    record Rejected(Ballot ballot, long attempt, long slot, Ballot promised, Ballot leader, long knownChosen)
            implements Message {
        public Rejected {
            requireBallot(ballot);
            Slots.requireSlot(slot);
            Slots.requirePrefix(knownChosen);
        }
    }

    // ---- leading -------------------------------------------------------------------------------------------

    /**
     * The leader's periodic announcement of its leadership.
     *
     * @param ballot the leader's ballot
     * @param sequence numbers the heartbeats of this ballot, from 1
     * @param hasQuorum whether a phase-2 quorum acknowledged within an election timeout
     * @param knownChosen the leader's known-chosen prefix
     */
    record Heartbeat(Ballot ballot, long sequence, boolean hasQuorum, long knownChosen) implements Message {
        public Heartbeat {
            requireBallot(ballot);
            Slots.requirePrefix(knownChosen);
        }
    }

    /**
     * The answer to a heartbeat. It counts only if {@code promised} is the leader's ballot.
     *
     * @param ballot the ballot of the heartbeat
     * @param sequence the number of the heartbeat
     * @param promised the sender's promise
     * @param leader the ballot of the sender's leader, or {@link Ballot#NONE}
     * @param knownChosen the sender's known-chosen prefix
     * @param fit whether the sender is healthy enough to lead
     */
    record HeartbeatAck(Ballot ballot, long sequence, Ballot promised, Ballot leader, long knownChosen, boolean fit)
            implements Message {
        public HeartbeatAck {
            requireBallot(ballot);
            Slots.requirePrefix(knownChosen);
        }
    }

    /**
     * Reports chosen slots, without their values. The receiver uses its own vote only if it voted at exactly this
     * ballot. Otherwise it fetches the value.
     *
     * @param ballot the ballot at which the slots were chosen
     * @param slots one or more consecutive slots
     * @param knownChosen the sender's known-chosen prefix
     */
    record ChosenNotice(Ballot ballot, SlotRange slots, long knownChosen) implements Message {
        public ChosenNotice {
            requireBallot(ballot);
            Slots.requirePrefix(knownChosen);
        }
    }

    /**
     * The leader asks the receiver to start phase 1 without a canvass (Raft: TimeoutNow). This is only a hint.
     * Acceptors treat the successor's ballot like any other.
     *
     * @param ballot the leader's ballot
     * @param nonce identifies the transfer; repeated offers have the same nonce
     * @param knownChosen the prefix that the receiver must reach before it takes over
     */
    record LeadershipOffer(Ballot ballot, long nonce, long knownChosen) implements Message {
        public LeadershipOffer {
            requireBallot(ballot);
            Slots.requirePrefix(knownChosen);
        }
    }

    // ---- reads ---------------------------------------------------------------------------------------------

    /**
     * The leader asks voters to confirm that they have promised no higher ballot. A quorum of confirmations proves that
     * no later leader chose a value before this was sent. With a lease, the proof lasts until the lease ends.
     *
     * @param ballot the leader's ballot
     * @param round the round's number, from 1; unchanged in a retransmission
     * @param leaseMillis the requested lease, measured from receipt; 0 for none
     */
    record ReadRound(Ballot ballot, long round, long leaseMillis) implements Message {
        public ReadRound {
            requireBallot(ballot);
            if (round < 1 || leaseMillis < 0) {
                throw new IllegalArgumentException(
                        "read round: round " + round + " or lease of " + leaseMillis + " ms is out of range");
            }
        }
    }

    /**
     * Confirms that the sender had promised no higher ballot when it received the {@link ReadRound}. A member with a
     * higher promise does not answer. The answer does not state the sender's promise, so it need not wait for an fsync.
     *
     * @param ballot the ballot of the round
     * @param round the number of the round
     * @param granted whether the sender granted the requested lease
     */
    record ReadRoundAnswer(Ballot ballot, long round, boolean granted) implements Message {
        public ReadRoundAnswer {
            requireBallot(ballot);
        }
    }

    /**
     * Asks the leader for a read point (Raft: read index), directly or through one relay.
     *
     * @param relays how many members may still forward it; 1 or 0
     * @param origin the requesting node, which receives the answer
     * @param nonce identifies the request; the origin never reuses it
     */
    record ReadPointRequest(int relays, NodeId origin, long nonce) implements Message {
        public ReadPointRequest {
            AllowedRange.require("read point request relays", relays, 0, 1);
        }
    }

    /**
     * Delivers a read point. The slots up to it contain every command that completed before the request was sent.
     *
     * @param origin the requesting node, to which a relay forwards the answer
     * @param nonce the nonce of the request
     * @param ballot the ballot that a quorum confirmed
     * @param point the slot to apply before reading
     */
    record ReadPointAnswer(NodeId origin, long nonce, Ballot ballot, long point) implements Message {
        public ReadPointAnswer {
            requireBallot(ballot);
            Slots.requirePrefix(point);
        }
    }

    /**
     * Reports that a leader has permanently given up its read lease. The voters that granted the lease need not wait
     * for it to expire. The leader sends this message before a {@link LeadershipOffer}, and its successor repeats the
     * message before phase 1.
     *
     * @param ballot the ballot of the lease
     */
    record LeaseSurrender(Ballot ballot) implements Message {
        public LeaseSurrender {
            requireBallot(ballot);
        }
    }

    /**
     * A period in which a local reader forgets no proposal that it has confirmed.
     *
     * @param process a random number that differs at each start
     * @param number rises within the process. A higher one gives up the leases of all lower ones
     */
    record Tenure(long process, long number) {}

    /**
     * A local reader confirms proposals, or asks for a lease. Needs frame version 5.
     *
     * @param ballot the leader's ballot
     * @param received the reader considers all slots up to this one in its reads
     * @param asks whether it asks for a lease
     * @param sentMillis the time on the reader's clock
     */
    record ReaderReport(Ballot ballot, Tenure tenure, long received, boolean asks, long sentMillis) implements Message {

        public ReaderReport {
            requireBallot(ballot);
            Slots.requirePrefix(received);
        }
    }

    /**
     * The leader grants a lease to a local reader, or asks it to give the lease up. Needs frame version 5.
     *
     * @param askedMillis the time in the request, from which the lease counts
     * @param leaseMillis 0 revokes the lease
     * @param point the slot that each read needs at least
     */
    record ReaderGrant(Ballot ballot, Tenure tenure, long askedMillis, long leaseMillis, long point)
            implements Message {

        public ReaderGrant {
            requireBallot(ballot);
            AllowedRange.require("reader's lease", leaseMillis, 0, Integer.MAX_VALUE);
            Slots.requirePrefix(point);
        }
    }

    // ---- catch-up ------------------------------------------------------------------------------------------

    /**
     * Requests chosen values from any member that has them.
     *
     * @param nonce identifies the request
     * @param slots the requested slots; the answer may cover fewer
     * @param knownChosen the sender's known-chosen prefix; requested slots within it are values that it has lost
     */
    record CatchUpRequest(long nonce, SlotRange slots, long knownChosen) implements Message {
        public CatchUpRequest {
            Slots.requirePrefix(knownChosen);
        }
    }

    /**
     * A bounded page of chosen values.
     *
     * @param nonce the nonce of the request
     * @param from the first requested slot
     * @param chosen the values of consecutive slots starting at {@code from}; empty if the sender has none
     * @param floor slots up to this one are available only as a snapshot
     * @param knownChosen the sender's known-chosen prefix
     */
    record CatchUpPage(long nonce, long from, List<Proposal> chosen, long floor, long knownChosen) implements Message {
        public CatchUpPage {
            Slots.requireSlot(from);
            Slots.requirePrefix(floor);
            Slots.requirePrefix(knownChosen);
            chosen = List.copyOf(chosen);
            for (int i = 0; i < chosen.size(); i++) {
                if (chosen.get(i).slot() != from + i) {
                    throw new IllegalArgumentException("catch-up page from slot " + from + ": entry " + i
                            + " is for slot " + chosen.get(i).slot());
                }
            }
        }
    }

    // ---- learners -------------------------------------------------------------------------------------------

    /**
     * The leader pushes newly chosen values to a learner. A {@link ChosenNotice} would not suffice: it carries no
     * values, and a learner has no votes from which to take them.
     *
     * @param chosen at least one value, in slot order; the learner fetches the slots in any gaps
     * @param knownChosen the sender's known-chosen prefix
     */
    record ChosenValues(List<Proposal> chosen, long knownChosen) implements Message {
        public ChosenValues {
            Slots.requirePrefix(knownChosen);
            chosen = List.copyOf(chosen);
            checkArgument(!chosen.isEmpty(), "chosen values: none");
            for (int i = 1; i < chosen.size(); i++) {
                if (chosen.get(i).slot() <= chosen.get(i - 1).slot()) {
                    throw new IllegalArgumentException(
                            "chosen values: slot " + chosen.get(i).slot() + " after "
                                    + chosen.get(i - 1).slot() + " is out of order");
                }
            }
        }
    }

    /**
     * Reports the sender's prefix, and counts in no quorum. A learner sends it to the voters, for flow control and
     * monitoring. Any node sends it to a node that has missed a membership change, which then catches up.
     *
     * @param knownChosen the sender's known-chosen prefix
     */
    record Learned(long knownChosen) implements Message {
        public Learned {
            Slots.requirePrefix(knownChosen);
        }
    }

    // ---- snapshots -----------------------------------------------------------------------------------------

    /**
     * Requests a piece of a snapshot. The requester controls how many pieces are in flight.
     *
     * @param nonce identifies the request
     * @param wanted the snapshot, or {@link SnapshotId#NONE} for the newest
     * @param offset the byte offset of the piece. Without a snapshot, a value above 0 is a slot, and asks for the
     *     oldest snapshot that covers it
     * @param length maximum size of the piece in bytes
     */
    record SnapshotRequest(long nonce, SnapshotId wanted, long offset, int length) implements Message {
        public SnapshotRequest {
            if (offset < 0 || length < 1) {
                throw new IllegalArgumentException(
                        "snapshot request: offset " + offset + " or length " + length + " is out of range");
            }
        }
    }

    /**
     * A piece of a snapshot.
     *
     * @param nonce the nonce of the request
     * @param id the snapshot, or {@link SnapshotId#NONE} if the sender lacks the requested one
     * @param offset the byte offset of the piece
     * @param piece the bytes, possibly fewer than requested; empty without a snapshot or at its end
     */
    record SnapshotPiece(long nonce, SnapshotId id, long offset, Value piece) implements Message {
        public SnapshotPiece {
            if (offset < 0 || offset > id.bytes() || piece.length() > id.bytes() - offset) {
                throw new IllegalArgumentException("snapshot piece of " + id + ": offset " + offset + " with "
                        + piece.length() + " bytes is out of range");
            }
        }
    }

    /**
     * Asks for a snapshot of this slot or a later one. A member with a store makes one if it must, and answers with
     * {@link SnapshotPending} meanwhile. The final answer is a {@link SnapshotPiece} that names the snapshot, or none.
     * Only members with a store send orders, and repeat them with the same nonce.
     */
    record SnapshotOrder(long nonce, long slot) implements Message {
        public SnapshotOrder {
            Slots.requirePrefix(slot);
        }
    }

    /** Reports that the sender still works on the {@link SnapshotOrder} with this nonce. */
    record SnapshotPending(long nonce) implements Message {}

    // ---- forwarding ----------------------------------------------------------------------------------------

    /**
     * Forwards commands to the leader. If the message is lost, their sessions resend them.
     *
     * @param relays how many members may still forward it; 1 or 0
     * @param commands at least one command; sessions may interleave, but each session's commands are in order
     */
    record Forward(int relays, List<Command> commands) implements Message {
        public Forward {
            AllowedRange.require("forward relays", relays, 0, 1);
            commands = List.copyOf(commands);
            checkArgument(!commands.isEmpty(), "forward: no commands");
        }
    }

    /** Why forwarded commands were refused. */
    enum RefusalReason {
        /** The receiver can neither accept the commands nor relay them to a leader. */
        NO_LEADER,
        /** The leader's queue is full. */
        OVERLOADED
    }

    /**
     * Refuses the commands of a node's session, starting at {@code firstSequence}.
     *
     * @param reason the reason for the refusal
     * @param firstSequence sequence number of the first refused command
     * @param origin the session's owner, to which a relay forwards the refusal
     * @param leader the ballot of the sender's leader, or {@link Ballot#NONE}
     * @param knownChosen the sender's known-chosen prefix
     */
    record ForwardRefused(RefusalReason reason, long firstSequence, MemberId origin, Ballot leader, long knownChosen)
            implements Message {
        public ForwardRefused {
            Slots.requirePrefix(knownChosen);
        }
    }

    /**
     * Refuses the commands of one client session, starting at {@code firstSequence}. Other sessions in the same forward
     * are not affected.
     *
     * @param reason the reason for the refusal
     * @param session the session of a remote client
     * @param firstSequence sequence number of the first refused command
     * @param leader the ballot of the sender's leader, or {@link Ballot#NONE}
     * @param knownChosen the sender's known-chosen prefix
     */
    record ClientRefused(RefusalReason reason, SessionId session, long firstSequence, Ballot leader, long knownChosen)
            implements Message {
        public ClientRefused {
            Slots.requirePrefix(knownChosen);
        }
    }

    // ---- membership changes: frame version 3 -----------------------------------------------------------------

    /**
     * Answers the {@link FollowRequest} of a member that has started with an empty directory, in a cluster whose
     * members have changed. The receiver adopts the founding, whatever members it is configured with.
     */
    record Admission(Founding founding) implements Message {}

    /**
     * Asks for a {@link DurableProgress}.
     *
     * @param knownChosen the sender's known-chosen prefix
     */
    record ProgressRequest(long knownChosen) implements Message {
        public ProgressRequest {
            Slots.requirePrefix(knownChosen);
        }
    }

    /**
     * Reports what the sender has forced to disk.
     *
     * @param knownChosen the durable known-chosen prefix, up to the first value that the disk has lost
     * @param featureLevel 1 if the sender has stored that membership changes are enabled, otherwise 0
     * @param promised the sender's promise
     * @param snapshotBytesReceived the received part of the snapshot that the sender is fetching
     * @param snapshotBytes the size of that snapshot, or 0 if there is none
     */
    record DurableProgress(
            long knownChosen, int featureLevel, Ballot promised, long snapshotBytesReceived, long snapshotBytes)
            implements Message {
        public DurableProgress {
            Slots.requirePrefix(knownChosen);
            if (featureLevel < 0 || snapshotBytesReceived < 0 || snapshotBytes < 0) {
                throw new IllegalArgumentException("durable progress: feature level " + featureLevel
                        + " or snapshot bytes " + snapshotBytesReceived + " of " + snapshotBytes + " is out of range");
            }
        }
    }

    /**
     * Asks the leader for a membership change, directly or through one relay. The origin repeats the request until its
     * own log shows the outcome.
     *
     * @param relays how many members may still forward it; 1 or 0
     * @param origin the requesting node, which receives the answer
     * @param nonce identifies the request
     * @param force whether to skip the checks that the new voters are reachable and caught up
     * @param next the requested membership
     */
    record ChangeRequest(int relays, NodeId origin, long nonce, boolean force, Membership next) implements Message {
        public ChangeRequest {
            AllowedRange.require("change request relays", relays, 0, 1);
        }
    }

    /**
     * Explains why a {@link ChangeRequest} has to wait. The request may still succeed later.
     *
     * @param origin the requesting node, to which a relay forwards the answer
     * @param nonce the nonce of the request
     * @param reason the obstacle
     * @param version the version of the sender's latest membership
     * @param node a node that causes the wait, or {@link NodeId#NONE}
     * @param lag the number of slots that {@code node} lacks, or 0 if it does not answer
     */
    record ChangeAnswer(NodeId origin, long nonce, ChangeObstacle reason, long version, NodeId node, long lag)
            implements Message {}

    // ---- validation ----------------------------------------------------------------------------------------

    private static void requireFounding(FoundingId id) {
        checkArgument(!id.isNone(), "founding id: none, where a founding must be named");
    }

    /** No member prepares, votes or leads at {@link Ballot#NONE}. */
    private static void requireBallot(Ballot ballot) {
        checkArgument(!ballot.isNone(), "ballot: none, where the ballot of an attempt is required");
    }

    private static void requireAscending(String field, List<Proposal> proposals, SlotRange covered) {
        long previous = 0;
        for (Proposal proposal : proposals) {
            if (proposal.slot() <= previous || !covered.contains(proposal.slot())) {
                throw new IllegalArgumentException("promise " + field + ": slot " + proposal.slot() + " after "
                        + previous + " is out of order, or outside the covered " + covered);
            }
            previous = proposal.slot();
        }
    }

    private static void requireAscending(List<SlotRange> unknown, SlotRange covered) {
        long previous = 0;
        for (SlotRange range : unknown) {
            if (range.first() <= previous || !covered.contains(range.first()) || !covered.contains(range.last())) {
                throw new IllegalArgumentException("promise unknown: slots " + range + " after " + previous
                        + " are out of order, or outside the covered " + covered);
            }
            previous = range.last();
        }
    }

    // ---- comparing state ------------------------------------------------------------------------------------

    /**
     * The sender's hashes after a slot, for comparison with the receiver's. Needs frame version 2.
     *
     * <p>{@code log} and {@code results} cover the slots after the previous multiple of 256, up to {@code slot}. They
     * are empty if the sender did not apply all of these slots.
     *
     * @param slot the last applied slot
     * @param release the release of the sender's state machine, from 0
     * @param log hash of the values and of the decisions to apply or skip each command
     * @param results hash of the state machine's results
     * @param digest the state machine's digest, if it has one
     * @param wantsReply whether the sender asks for the receiver's hashes of this slot
     */
    record StateHashes(
            long slot, int release, OptionalLong log, OptionalLong results, OptionalLong digest, boolean wantsReply)
            implements Message {
        public StateHashes {
            Slots.requireSlot(slot);
            if (release < 0) {
                throw new IllegalArgumentException("state hashes: release " + release + " is negative");
            }
        }
    }

    /**
     * A voter that was dormant sends this before its answer to a canvass or a prepare. The next leader adds the time to
     * the agreed time. Needs frame version 7.
     *
     * @param knownChosen the prefix at which the sender became dormant
     * @param millis a lower bound of the time for which that prefix has been chosen
     */
    record PrefixAge(long knownChosen, long millis) implements Message {
        /** About 35 years. A larger time could overflow the agreed time. */
        public static final long MILLIS_MAX = 1L << 40;

        public PrefixAge {
            Slots.requirePrefix(knownChosen);
            AllowedRange.require("age of the prefix", millis, 0, MILLIS_MAX);
        }
    }

    /**
     * The leader names a slot after which each member hashes its state. Needs frame version 7.
     *
     * @param slot the last slot that the leader has proposed
     * @param savesState whether each member also writes its encoded state to a file, for the operator
     */
    record ComparisonOrder(long slot, boolean savesState) implements Message {
        public ComparisonOrder {
            Slots.requireSlot(slot);
        }
    }

    /**
     * The sender's hashes after the slot of a {@link ComparisonOrder}. Each may be empty. Needs frame version 7.
     *
     * @param release the release of the sender's state machine, from 0
     * @param digest the state machine's digest
     * @param results as in {@link StateHashes}
     * @param encoded hash of the encoded state, if there is no digest, and the sender has no {@linkplain #doubtsBytes
     *     doubt}
     * @param unordered hash of the same bytes that ignores their order
     * @param savesState whether the order has asked for a file
     * @param costMillis how long the sender has worked for these hashes
     */
    record ComparisonAnswer(
            long slot,
            int release,
            OptionalLong digest,
            OptionalLong results,
            OptionalLong encoded,
            OptionalLong unordered,
            boolean savesState,
            int costMillis)
            implements Message {
        public ComparisonAnswer {
            Slots.requireSlot(slot);
            if (release < 0 || costMillis < 0) {
                throw new IllegalArgumentException(
                        "comparison answer: release " + release + " and cost " + costMillis + " must not be negative");
            }
        }

        /** Whether the sender knows that a restore has changed the bytes of some member's state. */
        public boolean doubtsBytes() {
            return unordered.isPresent() && encoded.isEmpty();
        }

        /** Returns an answer that {@link #doubtsBytes}, if this one has hashes of bytes. */
        public ComparisonAnswer withDoubt() {
            return new ComparisonAnswer(
                    slot, release, digest, results, OptionalLong.empty(), unordered, savesState, costMillis);
        }
    }

    /** The answer of a member that votes, but answers no caller from its state. Needs frame version 8. */
    record WithheldAnswer(ComparisonAnswer answer) implements Message {}

    // ---- slow links ------------------------------------------------------------------------------------------

    /**
     * Reports that data from the receiver of this message keeps arriving, and that more is waiting. Repeated while that
     * lasts. The receiver then expects late answers, and does not send its data again.
     */
    record Receiving() implements Message {}

    // ---- addresses -------------------------------------------------------------------------------------------

    /**
     * Passes on the addresses at which members were reached. Needs frame version 4.
     *
     * @param known the newest address that the sender knows for each other member
     * @param wantsReply whether the sender cannot reach a member, and asks for the receiver's addresses
     */
    record Addresses(List<MemberAddress> known, boolean wantsReply) implements Message {
        public Addresses {
            known = List.copyOf(known);
        }
    }

    // ---- releases and preferred leaders ----------------------------------------------------------------------

    /**
     * Describes the sender's state machine. Needs frame version 4. Safety never depends on this message.
     *
     * @param release the version of the state machine's behaviour
     * @param applied the last applied slot
     * @param canLead whether the sender is ready, and its disk is healthy
     * @param wantsReply whether the sender asks for the receiver's state
     */
    record MemberState(int release, long applied, boolean canLead, boolean wantsReply) implements Message {
        public MemberState {
            Slots.requirePrefix(applied);
            if (release < 0) {
                throw new IllegalArgumentException("member state: release " + release + " is negative");
            }
        }
    }

    /**
     * Replaces a {@link MemberState} if the sender has a release above 1. Needs frame version 6.
     *
     * @param automaticReleaseMax how far the sender lets the agreed release rise by itself; 0 without that setting
     */
    record LimitedState(int automaticReleaseMax, MemberState state) implements Message {
        public LimitedState {
            if (automaticReleaseMax < 0) {
                throw new IllegalArgumentException("limited state: the limit " + automaticReleaseMax + " is below 0");
            }
        }
    }

    /**
     * Reports the settings that should be equal on all members. Needs frame version 7. Safety never depends on it.
     *
     * @param batchBytesMax the sender's limit for a slot
     * @param values the values by the names of their settings, as the health shows them; printable ASCII
     * @param wantsReply whether the sender asks for the receiver's settings
     */
    record Settings(int batchBytesMax, Map<String, String> values, boolean wantsReply) implements Message {
        private static final int SETTINGS_MAX = 64;
        private static final Pattern TEXT = Pattern.compile("[ -~]{1,64}");

        public Settings {
            AllowedRange.require("settings: batchBytesMax", batchBytesMax, 1_024, Integer.MAX_VALUE);
            AllowedRange.require("settings", values.size(), 0, SETTINGS_MAX);
            values = Collections.unmodifiableMap(new TreeMap<>(values));
            values.forEach((name, value) -> checkArgument(
                    TEXT.matcher(name).matches() && TEXT.matcher(value).matches(),
                    "settings: a name or a value is not 1 to 64 printable characters"));
        }
    }

    /**
     * Lists the voters in the configuration of a node with automatic joins. Needs frame version 7. Safety never depends
     * on it.
     *
     * @param heardVoters the voters from whose voting directories the sender has recently received a frame
     * @param hasVoted whether the sender's directory has ever promised or voted
     */
    record Declaration(List<NodeId> voters, List<NodeId> heardVoters, boolean hasVoted) implements Message {
        public Declaration {
            AllowedRange.require("voters", voters.size(), 1, Membership.VOTERS_MAX);
            AllowedRange.require("heardVoters", heardVoters.size(), 0, Membership.VOTERS_MAX);
            voters = List.copyOf(voters);
            heardVoters = List.copyOf(heardVoters);
        }
    }

    // ---- failed commands -------------------------------------------------------------------------------------

    /**
     * Lists decided skips that the sender has stored. A member gets a skipped command only after it has confirmed the
     * skip, because its state machine may be able to apply that command. Needs frame version 6.
     *
     * @param wantsReply whether the receiver should store them, and then return them
     */
    record StoredSkips(List<Skip> skips, boolean wantsReply) implements Message {
        public StoredSkips {
            skips = List.copyOf(skips);
        }
    }

    /**
     * Asks a member that lags for its promise not to try a command. Only version 0.6 sends it. The receiver ignores it,
     * so the sender waits until that member has tried the command.
     */
    record FailedAt(Position position) implements Message {}

    // ---- witnesses -------------------------------------------------------------------------------------------

    /** How the log of a witness relates to its limit. */
    enum WitnessLevel {
        HEALTHY,
        NEARLY_FULL,
        FULL,

        /** The witness lacks log that a full voter still needs. */
        INCOMPLETE
    }

    /**
     * A witness reports its log to the other voters. Needs frame version 5.
     *
     * @param floor the last slot that it has deleted
     * @param awaited the full voter for which it keeps the log, or {@link NodeId#NONE}
     */
    record WitnessState(long floor, WitnessLevel level, NodeId awaited) implements Message {

        public WitnessState {
            Slots.requirePrefix(floor);
        }
    }

    // ---- rollback detection ----------------------------------------------------------------------------------

    /**
     * Reports the durable state that the sender has seen of the receiver. Sent after the receiver restarts, or when its
     * answers suggest lost state. A receiver with an older state was restored from a backup and must stop.
     *
     * @param promised the highest promise that the receiver has reported
     * @param slot the highest slot in which it has reported a vote, or 0
     * @param voted the ballot of that vote
     */
    record Remembered(Ballot promised, long slot, Ballot voted) implements Message {
        public Remembered {
            if (slot < 0 || slot > Slots.MAX) {
                throw new IllegalArgumentException(
                        "remembered: slot " + slot + " is outside the allowed range 0.." + Slots.MAX);
            }
        }
    }

    // ---- between hosts: frame version 5 ----------------------------------------------------------------------

    /**
     * Shows that a host works, and carries changed claims of its replicas. A host numbers these changes for each peer.
     *
     * @param sent the sender's process, the number of this beat, and the last change that it covers
     * @param received the receiver's process, its latest beat, and the change up to which the sender has all
     * @param isCrowded whether many of the sender's replicas are awake
     * @param isLagging whether the sender's threads or links have been late recently
     * @param afterChange the change that precedes those in this beat
     * @param claims the covered changes, except those that a later one has replaced
     */
    record Beat(
            Count sent,
            Count received,
            boolean isCrowded,
            boolean isLagging,
            long afterChange,
            List<Claim.OfGroup> claims)
            implements Message {
        /**
         * A position in the beats from one process to one peer.
         *
         * @param process a random number that differs at each start; 0 if no beat has arrived
         */
        public record Count(long process, long beat, long change) {}

        public Beat {
            claims = List.copyOf(claims);
            if (afterChange < 0 || afterChange > sent.change) {
                throw new IllegalArgumentException(
                        "beat: change " + afterChange + " is outside the allowed range 0.." + sent.change);
            }
        }
    }

    /**
     * A part of the stream through which one host uses the replicas of another.
     *
     * @param isAnswer whether the serving host sends this message
     * @param callerEnd the calling host's random number for the stream
     * @param serverEnd the serving host's number. With 0, the caller opens the stream, or the server ends it
     * @param offset the place of the chunk in the sender's bytes
     * @param acknowledged how many bytes the sender has received
     * @param chunk may be empty
     * @param seenMicros the highest commit time that the sender has seen, or 0
     */
    record Relayed(
            boolean isAnswer,
            long callerEnd,
            long serverEnd,
            long offset,
            long acknowledged,
            Value chunk,
            long seenMicros)
            implements Message {

        public Relayed {
            AllowedRange.require("relayed offset", offset, 0, Long.MAX_VALUE);
            AllowedRange.require("acknowledged offset", acknowledged, 0, Long.MAX_VALUE);
            AllowedRange.require("seen time", seenMicros, 0, CommitTimes.MICROS_MAX);
        }

        /** Creates a part that carries no time yet. */
        public Relayed(boolean isAnswer, long callerEnd, long serverEnd, long offset, long acknowledged, Value chunk) {
            this(isAnswer, callerEnd, serverEnd, offset, acknowledged, chunk, 0);
        }

        /** Returns a copy that carries this time. */
        public Relayed withSeen(long micros) {
            return new Relayed(isAnswer, callerEnd, serverEnd, offset, acknowledged, chunk, micros);
        }
    }

    /**
     * Asks a member for its time of day, or answers with it.
     *
     * @param askedMicros the monotonic time of the request on the asking node, which the answer repeats
     * @param epochMicros 0 in a request
     */
    record ClockReading(long askedMicros, long epochMicros) implements Message {

        public ClockReading {
            AllowedRange.require("time of day", epochMicros, 0, CommitTimes.MICROS_MAX);
        }
    }
}
