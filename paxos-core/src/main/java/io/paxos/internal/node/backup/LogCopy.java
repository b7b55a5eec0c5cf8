// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.internal.snapshot.LogGap;
import io.paxos.internal.snapshot.SnapshotSource.LogTarget;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Copies a survivor's log for a restore, up to the first missing slot. If no value is known as chosen in a
 * slot, it copies the survivor's vote. That slot and all later ones are <em>uncertain</em>.
 *
 * <p>A vote is <em>stale</em> if the survivor knows a higher ballot. The later leader may have replaced the value,
 * or the value may be chosen and acknowledged. One directory cannot show which is true. So the vote is kept and
 * reported.
 *
 * <p>A vote that follows a slot of a higher ballot does not advance agreed time. Its timestamp comes from the clock of
 * an earlier leader: see {@link RestoredClock}. All other votes keep their timestamps, because acknowledged results can
 * depend on them.
 *
 * <p>A survivor's store may include a missing slot, but only the first start can read the store. So with a store, the
 * copy continues after a {@link LogGap}.
 */
final class LogCopy {
    private final SurvivingLog log;
    private final LogTarget target;
    private final OldTimes times;
    private final SourceFailures failures;
    private final FailureScan failureScan;
    private final BackupObserver observer;
    private final RestoredClock clock;
    private final boolean isStateInStore;

    /** The slot before the current part of the log. Only the state can include it. */
    private long baseSlot;

    private Ballot highestCopied = Ballot.NONE;
    private long certain;
    private long current;
    private long last;
    private long staleVotes;
    private long bytes;

    /** @param state the state that the copy already holds */
    LogCopy(
            SurvivingLog log,
            LogTarget target,
            OldState state,
            OldTimes times,
            SourceFailures failures,
            FailureScan failureScan,
            BackupObserver observer) {
        this.log = log;
        this.target = target;
        this.times = times;
        this.failures = failures;
        this.failureScan = failureScan;
        this.observer = observer;
        this.clock = new RestoredClock(state.agreedTimeMillis());
        this.isStateInStore = state.isStore();
        this.last = state.slot();
    }

    /** @param progress receives the number of bytes copied so far */
    RestoredSlots run(long firstNewSlot, LongConsumer progress) throws IOException {
        RestoredSlots first = copyPartAfter(last, firstNewSlot, progress);
        NavigableMap<Long, RestoredSlots> afterGaps = new TreeMap<>();
        for (long next = nextPart(); next > 0; next = nextPart()) {
            target.append(next - 1, new LogGap(log.highestSlot()).encode());
            afterGaps.put(next - 1, copyPartAfter(next - 1, firstNewSlot, progress));
        }
        reportRemovedTime();
        return new RestoredSlots(first.certain(), first.current(), first.last(), firstNewSlot, afterGaps);
    }

    /** Returns the first slot after the gap, or 0 if the copy ends. */
    private long nextPart() throws IOException {
        return isStateInStore ? log.nextReadableAfter(last + 1) : 0;
    }

    private RestoredSlots copyPartAfter(long slot, long firstNewSlot, LongConsumer progress) throws IOException {
        baseSlot = slot;
        certain = slot;
        current = slot;
        last = slot;
        staleVotes = 0;
        while (true) {
            List<Proposal> page = log.chosenFrom(last + 1);
            if (page.isEmpty()) {
                Proposal vote = log.voteIn(last + 1);
                if (vote == null) {
                    reportStaleVotes();
                    return new RestoredSlots(certain, current, last, firstNewSlot);
                }
                appendVote(vote);
            }
            for (Proposal chosen : page) {
                if (certain == last) {
                    certain = chosen.slot();
                }
                append(chosen, clock.advance(chosen.value()));
            }
            progress.accept(bytes);
        }
    }

    private void appendVote(Proposal vote) throws IOException {
        Ballot highestKnown = Ballot.max(log.highestBallot(), highestCopied);
        if (highestKnown.isAbove(vote.ballot())) {
            staleVotes++;
        }
        if (baseSlot > 0 && last == baseSlot) {
            highestCopied = highestKnown; // a snapshot stores no ballots, so assume the highest
        }
        boolean followsLaterLeader = highestCopied.isAbove(vote.ballot());
        append(vote, followsLaterLeader ? clock.hold(vote.value()) : clock.advance(vote.value()));
    }

    private void append(Proposal original, Value restored) throws IOException {
        Proposal entry = failures.annotate(new Proposal(original.slot(), original.ballot(), restored));
        failureScan.onEntry(entry);
        target.append(entry.slot(), entry.value());
        times.onLogEntry(restored);
        highestCopied = Ballot.max(highestCopied, original.ballot());
        bytes += restored.length();
        last = original.slot();
        if (staleVotes == 0) {
            current = last;
        }
    }

    private void reportStaleVotes() {
        if (staleVotes > 0) {
            observer.warning("slot " + (current + 1) + " holds a stale vote, for an earlier leader"
                    + (staleVotes > 1 ? " (" + staleVotes + " such slots in total)" : "")
                    + "; a later leader may have chosen other commands, so results from this slot on can differ from"
                    + " the acknowledged ones. Check the data, or restore from another survivor");
        }
    }

    private void reportRemovedTime() {
        if (clock.removedMillis() > 0) {
            observer.warning("stale votes would advance agreed time by " + clock.removedMillis()
                    + " ms; this was left out, so that nothing expires early");
        }
    }
}
