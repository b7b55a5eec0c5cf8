// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.failure.ApplyFailure;
import io.paxos.internal.node.failure.Attendance;
import io.paxos.internal.node.failure.AttendanceNotice;
import io.paxos.internal.node.failure.FailureNotice;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.internal.node.failure.SkipSet;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the slots after a failed call state about it, and about later calls. In a series of failures, each continues
 * where the previous one has stopped reading. Used only by the driver's thread.
 */
final class LogAfterFailure {

    private record Sender(SessionId session, long boot) {}

    /** The sender had the results below this sequence number when it sent a command of this slot. */
    private record Acknowledgement(long below, long slot) {}

    private final TreeMap<Skip, List<FailureNotice>> notices = new TreeMap<>(Skip.CALL_ORDER);

    /** The entries of directories, by their slots. */
    private final TreeMap<Long, List<Attendance.Entrant>> entries = new TreeMap<>();

    /** The slot of the last command in the session of each node's directory. */
    private final Map<SessionId, Long> lastSlotBySender = new TreeMap<>();

    private final SkipSet decisions = new SkipSet();
    private final Map<Sender, Acknowledgement> acknowledgements = new LinkedHashMap<>();

    private long failedSlot;
    private long lastSlot;

    LogAfterFailure(long failedSlot) {
        this.failedSlot = failedSlot;
        this.lastSlot = failedSlot;
    }

    /** Returns a reader for a failure in this slot. That is this one, if it has read the slots after it so far. */
    LogAfterFailure continueAt(long slot) {
        if (slot < failedSlot || slot > lastSlot) {
            return new LogAfterFailure(slot);
        }
        failedSlot = slot;
        notices.headMap(new Skip(new Position(slot, 0), 0, "")).clear();
        decisions.trim(slot - 1);
        entries.headMap(slot, true).clear();
        lastSlotBySender.values().removeIf(last -> last <= slot);
        return this;
    }

    /** Returns the last slot that {@link #read} has seen. */
    long lastSlot() {
        return lastSlot;
    }

    /** Reads a chosen slot, if it is the next one. Returns whether it was. */
    boolean read(Proposal chosen) {
        if (chosen.slot() != lastSlot + 1) {
            return false;
        }
        lastSlot++;
        Skip decided = SkipCodec.decidedIn(chosen);
        if (decided != null) {
            decisions.add(decided);
        }
        for (Command command : Batch.decode(chosen.value()).commands()) {
            FailureNotice notice = FailureNotice.in(command);
            if (AttendanceNotice.in(command) instanceof AttendanceNotice.In entry) {
                entries.computeIfAbsent(lastSlot, _ -> new ArrayList<>(1)).add(entry.entrant());
            } else if (notice != null) {
                List<FailureNotice> ofCall = notices.computeIfAbsent(notice.call(), call -> new ArrayList<>());
                if (!ofCall.contains(notice)) {
                    ofCall.add(notice);
                }
            } else if (!command.session().isNone()) {
                noteSender(command.session());
                acknowledgements.merge(
                        new Sender(command.session(), command.boot()),
                        new Acknowledgement(command.acknowledgedBelow(), lastSlot),
                        (earlier, later) ->
                                later.below >= earlier.below || earlier.slot <= failedSlot ? later : earlier);
            }
        }
        return true;
    }

    private void noteSender(SessionId session) {
        if (session.owner() != 0 && session.tag() != 0 && !session.isOfWitness()) {
            lastSlotBySender.put(session, lastSlot);
        }
    }

    /** Returns the node's directories that have sent a command after the failed slot. Each does so before it serves. */
    List<MemberId> sendersOf(NodeId node) {
        return lastSlotBySender.keySet().stream()
                .filter(session -> session.owner() == node.number())
                .map(session -> new MemberId(node, new Incarnation(session.tag())))
                .toList();
    }

    @Nullable
    Skip decisionOf(Skip call) {
        return decisions.find(call.position(), call.check());
    }

    /** Adds each directory that has entered after the failed slot. It counts even if it is out again. */
    Attendance addEntriesTo(Attendance atFailure) {
        Attendance all = atFailure;
        for (List<Attendance.Entrant> ofSlot : entries.values()) {
            for (Attendance.Entrant entry : ofSlot) {
                all = all.with(entry);
            }
        }
        return all;
    }

    /** Returns the distinct notices, in the order of the log. */
    List<FailureNotice> noticesOf(Skip call) {
        return notices.getOrDefault(call, List.of());
    }

    /** Returns whether a later command shows that the sender of the failed one has received its result. */
    boolean showsResultOf(ApplyFailure failure) {
        Command origin = failure.origin();
        Acknowledgement latest = acknowledgements.get(new Sender(origin.session(), origin.boot()));
        return latest != null && latest.slot > failure.slot() && latest.below > origin.sequence();
    }
}
