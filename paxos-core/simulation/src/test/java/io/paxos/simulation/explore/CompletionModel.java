// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.message.Message.CatchUpRequest;
import io.paxos.internal.message.Message.ChosenNotice;
import io.paxos.internal.message.Message.DurableProgress;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.message.Message.ProgressRequest;
import io.paxos.internal.message.Message.Promise;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.model.MemberId;
import io.paxos.simulation.explore.ChangePlan.Option;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A {@link ReplicaModel} whose leaders complete each change, and then request the next one. The leader's polls and the
 * progress reports travel like other messages. Checks the {@link ChangeProperties} too.
 *
 * <p>To keep the state space small, these messages are lost:
 *
 * <ul>
 *   <li>accepts and polls for members that do not count in the quorum;
 *   <li>reports for a member that is not completing a change.
 * </ul>
 */
class CompletionModel extends ReplicaModel {
    private static final MemberId B = ChangePlan.node('B');
    private static final MemberId C = ChangePlan.node('C');

    private final ChangePlan plan;

    CompletionModel(ChangePlan plan) {
        super(plan.first(), plan.changes(), plan.proposers(), plan.attempts(), plan.crashes(), plan.slots());
        this.plan = plan;
    }

    @Override
    boolean completesChanges() {
        return true;
    }

    @Override
    boolean forcesAtOnce() {
        return plan.has(Option.FAST_DISKS);
    }

    @Override
    boolean deliversNoticeOf(long slot) {
        if (plan.has(Option.ONE_NOTICE)) {
            return slot == 2;
        }
        boolean isMainSlot = slot == plan.slots() || slot % 3 == 2;
        return super.deliversNoticeOf(slot) && (isMainSlot || !plan.has(Option.FEW_NOTICES));
    }

    @Override
    public boolean isSpent(int member, ReplicaNode node, Packet<Message> packet) {
        if (packet.message() instanceof DurableProgress) {
            return node.role != ReplicaStatus.Role.LEADING || node.memberships.isComplete();
        }
        return super.isSpent(member, node, packet);
    }

    @Override
    boolean delivers(Packet<Message> packet, MembershipHistory ofSender) {
        Message message = packet.message();
        if (plan.has(Option.B_MISSES_CHANGES) && !passesPartition(packet)) {
            return false;
        } else if (message instanceof Accept accept) {
            return ofSender.forSlot(accept.proposal().slot()).isVoter(packet.to());
        } else if (message instanceof ProgressRequest) {
            return !ofSender.isComplete() && ofSender.current().isVoter(packet.to());
        }
        return !(message instanceof CatchUpPage page && page.floor() > 0); // no member fetches a snapshot from B
    }

    private boolean passesPartition(Packet<Message> packet) {
        Message message = packet.message();
        if (packet.from().equals(B)) {
            return message instanceof CatchUpRequest
                    || (message instanceof Prepare && packet.to().equals(C));
        } else if (packet.to().equals(B)) {
            return message instanceof Promise
                    || message instanceof CatchUpPage
                    || (message instanceof ChosenNotice notice && notice.slots().last() == plan.slots());
        }
        return true;
    }

    /** A snapshot covers the slots of the page that it replaces. The page follows, and only ends the request. */
    @Override
    List<Event> eventsOf(ReplicaNode receiver, Packet<Message> packet) {
        if (plan.has(Option.ONE_NOTICE) && packet.message() instanceof ChosenNotice notice) {
            var both = new ChosenNotice(notice.ballot(), new SlotRange(1, 2), notice.knownChosen());
            return List.of(new Event.MessageArrived(packet.from(), both));
        }
        List<Event> events = new ArrayList<>(super.eventsOf(receiver, packet));
        boolean installs = plan.has(Option.B_INSTALLS_SNAPSHOTS) && packet.to().equals(B);
        if (installs
                && packet.message() instanceof CatchUpPage page
                && !page.chosen().isEmpty()) {
            events.add(0, snapshotAfter(receiver.memberships, page.chosen()));
        }
        return Collections.unmodifiableList(events);
    }

    private static Event snapshotAfter(MembershipHistory known, List<Proposal> chosen) {
        MembershipHistory history = known;
        long timeMillis = 0;
        for (Proposal each : chosen) {
            Command command = MembershipCommands.find(each.value());
            history = command == null ? history : history.after(each.slot(), command);
            timeMillis = Math.max(timeMillis, Batch.agreedTimeMillisOf(each.value()));
        }
        return new Event.SnapshotInstalled(chosen.get(chosen.size() - 1).slot(), timeMillis, history, false);
    }

    @Override
    public List<Property<ReplicaNode, ReplicaFact>> properties() {
        List<Property<ReplicaNode, ReplicaFact>> all = new ArrayList<>(super.properties());
        all.addAll(ChangeProperties.all(plan.first(), memberIds()));
        return all;
    }
}
