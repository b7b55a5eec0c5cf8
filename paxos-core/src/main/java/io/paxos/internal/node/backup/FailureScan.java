// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.failure.FailureNotice;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.internal.node.failure.SkipNote;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Follows the log of a backup or a restore, and finds the call at which its source waited for a skip. */
final class FailureScan {
    private @Nullable SkipNote failure;
    private long lastSlot;

    /** The latest notice of each member about the failure. */
    private final Map<MemberId, FailureNotice> notices = new LinkedHashMap<>();

    /** The memberships that the log has proposed. */
    private final List<Membership> memberships = new ArrayList<>();

    /** @param entry the next entry, with its notes */
    void onEntry(Proposal entry) {
        endAt(entry.slot() - 1);
        lastSlot = entry.slot();
        if (failure != null) {
            onSkipped(SkipCodec.decidedIn(entry));
        }
        for (SkipNote note : SkipNote.in(entry.value())) {
            if (note.kind() == SkipNote.Kind.SKIPPED) {
                onSkipped(note.skip());
            } else {
                failure = note;
                notices.clear();
            }
        }
        commandsOf(entry).forEach(this::onCommand);
    }

    /** A mark, a gap and a malformed entry have none. */
    private static List<Command> commandsOf(Proposal entry) {
        try {
            return Batch.decode(entry.value()).commands();
        } catch (CorruptValueException malformed) {
            return List.of();
        }
    }

    private void onCommand(Command command) {
        FailureNotice notice = FailureNotice.in(command);
        if (command.kind() == Command.Kind.MEMBERSHIP) {
            memberships.add(MembershipCommands.membershipOf(command));
        } else if (notice != null && failure != null && notice.call().isSameCall(failure.skip())) {
            notices.merge(notice.member(), notice, (earlier, later) -> later.follows(earlier) ? later : earlier);
        }
    }

    /**
     * Returns whether no member can have acknowledged the failed call. The source's own failure does not show that:
     * A and B may have applied the command, while only C's build throws.
     *
     * @param first the memberships before the log
     */
    boolean isAppliedNowhere(List<Membership> first) {
        Set<MemberId> voters = new LinkedHashSet<>();
        Set<NodeId> learners = new TreeSet<>();
        for (Membership each :
                Stream.concat(first.stream(), memberships.stream()).toList()) {
            voters.addAll(each.fullVoters());
            learners.addAll(each.learners());
        }
        boolean haveAllFailed = notices.values().stream().allMatch(notice -> notice.kind() == FailureNotice.Kind.FAILED)
                && notices.keySet().containsAll(voters)
                && notices.keySet().stream().map(MemberId::node).toList().containsAll(learners);
        return failure != null
                && failure.kind() == SkipNote.Kind.NEVER_APPLIED
                && (voters.size() + learners.size() == 1 || haveAllFailed);
    }

    /** Slots without entries mark an earlier restore. Its first start has settled the failure before them. */
    void endAt(long slot) {
        if (slot != lastSlot) {
            failure = null;
        }
    }

    private void onSkipped(@Nullable Skip skip) {
        if (failure != null && skip != null && failure.skip().isSameCall(skip)) {
            failure = null;
        }
    }

    /** Returns null if the source had no failure, or the log decides its skip. */
    @Nullable
    SkipNote note() {
        return failure;
    }

    void reportTo(BackupObserver observer) {
        if (failure != null) {
            observer.warning("the data holds the failed command at position "
                    + failure.skip().position() + " ("
                    + failure.skip().reason() + "). A restored node needs a corrected build, or must skip it; see"
                    + " docs/one-log/backup.md");
        }
    }
}
