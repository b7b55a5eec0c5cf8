// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.trace.TraceEvent.Kind;
import io.paxos.model.NodeId;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that every promise and vote in a message is on the sender's disk (Paxos Made Simple, section 2.5). This
 * includes the promise that a rejection reports. It also includes the ballot of a prepare, which the sender must have
 * promised itself.
 *
 * <p>The check runs when the message is sent. It therefore finds a premature message even if the sender never crashes.
 */
public final class RepliesAreDurable implements Property {

    private static final class Disk {
        private Ballot promised = Ballot.NONE;
        private final TreeMap<Long, Ballot> votes = new TreeMap<>();
        private long knownChosen;
        private final TreeSet<Long> chosenAbove = new TreeSet<>();

        private void vote(Proposal vote) {
            promised = Ballot.max(promised, vote.ballot());
            votes.merge(vote.slot(), vote.ballot(), Ballot::max);
        }

        private void chosen(long slot) {
            chosenAbove.add(slot);
            knownUpTo(knownChosen);
        }

        private void knownUpTo(long slot) {
            knownChosen = Math.max(knownChosen, slot);
            chosenAbove.headSet(knownChosen, true).clear();
            while (chosenAbove.remove(knownChosen + 1)) {
                knownChosen++;
            }
        }
    }

    private final TreeMap<NodeId, Disk> disks = new TreeMap<>();

    /**
     * Whether membership changes are enabled. Nodes then also send {@link Message.Learned} merely to notify a peer that
     * it lags. That message need not match the sender's disk, so it is no longer checked. {@link CompletionIsTrue}
     * checks the progress reports on which a membership change relies.
     */
    private boolean learnedIsHint;

    /** Creates the property for one run. */
    public RepliesAreDurable() {}

    @Override
    public Set<Kind> watches() {
        return EnumSet.of(Kind.FORCED, Kind.STARTED, Kind.MESSAGE_SENT, Kind.MEMBERSHIP_CHANGED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.MessageSent sent) {
            return check(sent.from(), sent.message());
        }
        learnedIsHint |= event instanceof TraceEvent.MembershipChanged;
        if (event instanceof TraceEvent.Forced forced) {
            Disk disk = diskOf(forced.member().node());
            for (DurableRecord record : forced.records()) {
                if (record instanceof DurableRecord.Promised promise) {
                    disk.promised = Ballot.max(disk.promised, promise.ballot());
                } else if (record instanceof DurableRecord.Accepted accepted) {
                    disk.vote(accepted.proposal());
                } else if (record instanceof DurableRecord.Chosen chosen) {
                    disk.chosen(chosen.proposal().slot());
                } else if (record instanceof DurableRecord.KnownChosen mark) {
                    disk.knownUpTo(mark.slot());
                } else if (record instanceof DurableRecord.Trimmed trimmed) {
                    disk.knownUpTo(trimmed.floor());
                }
            }
        } else if (event instanceof TraceEvent.Started started) {
            if (started.remembered().boot() == 1) {
                disks.remove(started.member().node()); // a new directory has none of the earlier promises and votes
            }
            Disk disk = diskOf(started.member().node());
            disk.promised = Ballot.max(disk.promised, started.remembered().promised());
            started.remembered().votes().forEach(disk::vote);
            disk.knownChosen = 0;
            disk.chosenAbove.clear();
            disk.knownUpTo(started.remembered().knownChosen());
            disk.knownUpTo(started.remembered().floor());
            started.remembered().chosen().forEach(chosen -> disk.chosen(chosen.slot()));
        }
        return null;
    }

    private Disk diskOf(NodeId node) {
        return disks.computeIfAbsent(node, each -> new Disk());
    }

    private @Nullable String check(NodeId from, Message message) {
        if (message instanceof Message.Promise promise) {
            return checkPromise(from, promise.ballot());
        }
        if (message instanceof Message.Prepare prepare) {
            return checkPromise(from, prepare.ballot());
        }
        if (message instanceof Message.Accepted accepted) {
            String wrong = checkPromise(from, accepted.promised());
            return wrong != null ? wrong : checkVotes(from, accepted.ballot(), accepted.slots());
        }
        if (message instanceof Message.Rejected rejected) {
            return checkPromise(from, rejected.promised());
        }
        if (message instanceof Message.HeartbeatAck ack) {
            return checkPromise(from, ack.promised());
        }
        if (message instanceof Message.Learned learned && !learnedIsHint) {
            return checkLearned(from, learned.knownChosen());
        }
        return message instanceof Message.CanvassReply reply ? checkPromise(from, reply.promised()) : null;
    }

    private @Nullable String checkLearned(NodeId from, long reported) {
        long durable = diskOf(from).knownChosen;
        return reported > durable
                ? from + " reports that it has every slot up to " + reported + ", but its disk has them only up to "
                        + durable
                : null;
    }

    private @Nullable String checkPromise(NodeId from, Ballot reported) {
        Ballot durable = diskOf(from).promised;
        return reported.isAbove(durable)
                ? from + " reports that it promised " + reported + ", but its disk has " + durable
                : null;
    }

    private @Nullable String checkVotes(NodeId from, Ballot reported, SlotRange slots) {
        for (long slot = slots.first(); slot <= slots.last(); slot++) {
            Ballot durable = diskOf(from).votes.getOrDefault(slot, Ballot.NONE);
            if (reported.isAbove(durable)) {
                return from + " reports that it voted at " + reported + " in slot " + slot + ", but its disk has "
                        + durable;
            }
        }
        return null;
    }
}
