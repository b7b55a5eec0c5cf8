// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.failure.ApplyFailure;
import io.paxos.internal.node.failure.FailureFile;
import io.paxos.internal.node.failure.SkipNote;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Adds a node's {@link FailureFile} to a copy of its log. The copy can end between a command and the decision to skip
 * it, so it needs the skips too.
 */
final class SourceFailures {
    private final Map<Long, List<SkipNote>> notesBySlot = new TreeMap<>();

    /** For a source that has its notes already. */
    SourceFailures() {}

    /** An unusable file causes only a warning, because the data is complete without it. */
    SourceFailures(Storage directory, BackupObserver observer) {
        FailureFile file = FailureFile.EMPTY;
        try {
            file = FailureFile.readFrom(directory);
        } catch (IOException unusable) {
            observer.warning("the data may hold a failed command: " + IoFailures.describe(unusable));
        }
        file.skips().forEach(skip -> add(SkipNote.Kind.SKIPPED, skip));
        ApplyFailure failure = file.failure();
        if (failure != null && file.skips().stream().noneMatch(failure.skip()::isSameCall)) {
            add(kindOf(failure), failure.skip());
        }
    }

    private static SkipNote.Kind kindOf(ApplyFailure failure) {
        if (failure.isNew()) {
            return SkipNote.Kind.NEVER_APPLIED;
        }
        return failure.call().hasThrown() ? SkipNote.Kind.FAILED : SkipNote.Kind.ENDED;
    }

    void addSkipped(Skip skip) {
        add(SkipNote.Kind.SKIPPED, skip);
    }

    private void add(SkipNote.Kind kind, Skip skip) {
        notesBySlot
                .computeIfAbsent(skip.position().slot(), slot -> new ArrayList<>())
                .add(new SkipNote(kind, skip));
    }

    /** Returns the entry with the notes of its slot. */
    Proposal annotate(Proposal entry) {
        List<SkipNote> notes = notesBySlot.get(entry.slot());
        return notes == null ? entry : new Proposal(entry.slot(), entry.ballot(), SkipNote.addTo(entry.value(), notes));
    }
}
