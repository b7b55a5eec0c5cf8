// SPDX-License-Identifier: Apache-2.0
package io.paxos.backup;

import io.paxos.journal.SurvivingLog;
import io.paxos.model.Proposal;
import io.paxos.snapshot.SnapshotCopy;
import java.io.IOException;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Copies a survivor's log into a restored snapshot, up to the first missing slot. If no value is known as chosen in a
 * slot, it copies the survivor's vote. That slot and all later ones are <em>uncertain</em>.
 */
final class LogCopy {
    private final SurvivingLog log;
    private final SnapshotCopy copy;
    private long certain;
    private long current;
    private long last;
    private long bytes;

    /** @param snapshotSlot the last slot of the state that the copy already holds, or 0 */
    LogCopy(SurvivingLog log, SnapshotCopy copy, long snapshotSlot) {
        this.log = log;
        this.copy = copy;
        this.certain = snapshotSlot;
        this.current = snapshotSlot;
        this.last = snapshotSlot;
    }

    /** @param progress receives the number of bytes copied so far */
    RestoredSlots run(long firstNewSlot, LongConsumer progress) throws IOException {
        while (true) {
            List<Proposal> page = log.chosenFrom(last + 1);
            if (page.isEmpty()) {
                Proposal vote = log.voteIn(last + 1);
                if (vote == null) {
                    return new RestoredSlots(certain, current, last, firstNewSlot);
                }
                append(vote);
            }
            for (Proposal chosen : page) {
                if (certain == last) {
                    certain++;
                    current++;
                }
                append(chosen);
            }
            progress.accept(bytes);
        }
    }

    private void append(Proposal proposal) throws IOException {
        copy.appendSlot(proposal.slot(), proposal.value());
        bytes += proposal.value().length();
        last++;
    }
}
