// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.base.UnstoredOutput;
import io.paxos.internal.message.Message.ComparisonAnswer;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.CapturedState;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.StateHashChain.ResultsHash;
import io.paxos.internal.storage.Storage;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes this member's answer for a {@link io.paxos.internal.node.driver.state.StateComparison}. The applying thread
 * only captures the state, and the snapshot thread encodes it. The driver starts one task at a time.
 *
 * <p>A state is encoded only if it has no digest, and has changed since the last time. After a failure, the answer
 * lacks the hash of the encoded state, and the node continues. If a restore has changed the bytes, the next answer
 * with that hash {@linkplain ComparisonAnswer#doubtsBytes doubts them}.
 */
final class StateHasher {
    private static final int BUFFER_BYTES = 64 << 10;

    /** Identifies the bytes of a state. The agreed release selects their format. */
    private record Version(long stateChanges, int agreedRelease) {}

    private record Encoding(Version version, long hash, long unorderedHash, long bytes, long costMillis) {}

    /** The parts of an answer that the applying thread knows at once. */
    private record Known(ApplyTask.Hash task, int release, OptionalLong digest, OptionalLong results) {}

    private final LogApplier log;
    private final Storage directory;
    private final SnapshotTasks.Owner owner;
    private final ReportInbox inbox;
    private final LongSupplier clockMillis;
    private volatile @Nullable Encoding last;
    private volatile boolean owesDoubt;

    StateHasher(
            LogApplier log, Storage directory, SnapshotTasks.Owner owner, ReportInbox inbox, LongSupplier clockMillis) {
        this.log = log;
        this.directory = directory;
        this.owner = owner;
        this.inbox = inbox;
        this.clockMillis = clockMillis;
    }

    // ---- the applying thread --------------------------------------------------------------------------------

    void begin(ApplyTask.Hash task) {
        if (log.applied() != task.slot() || log.state().stateSlot() != task.slot()) { // A snapshot or a store is ahead.
            inbox.put(driver -> driver.comparison().onHashed(null));
            return;
        }
        long startMillis = clockMillis.getAsLong();
        if (log.snapshots().takeChangeOfBytes()) {
            owesDoubt = true;
        }
        OptionalLong digest = log.application().digest();
        ResultsHash results = log.resultsHash();
        boolean omitsResults = digest.isPresent() || results.isInherited();
        var known = new Known(task, log.release(), digest, omitsResults ? OptionalLong.empty() : results.value());
        var version = new Version(log.state().stateChanges(), log.state().agreedRelease());
        Encoding earlier = last;
        if (digest.isPresent() || !task.mayCapture()) {
            answer(known, null, clockMillis.getAsLong() - startMillis);
        } else if (earlier != null && earlier.version.equals(version) && !task.savesState()) {
            answer(known, earlier, earlier.costMillis);
        } else {
            capture(known, version, startMillis);
        }
    }

    private void capture(Known known, Version version, long startMillis) {
        CapturedState state;
        try {
            state = log.application().capture(version.agreedRelease);
        } catch (UnsupportedOperationException noSnapshots) {
            answer(known, null, 0);
            return;
        } catch (Throwable thrown) {
            onFailure(known, thrown);
            answer(known, null, clockMillis.getAsLong() - startMillis);
            return;
        }
        long captureMillis = clockMillis.getAsLong() - startMillis;
        owner.queue(new SnapshotTask.Hash(state, () -> hash(state, known, version, captureMillis)));
    }

    // ---- the snapshot thread --------------------------------------------------------------------------------

    private void hash(CapturedState state, Known known, Version version, long captureMillis) {
        long startMillis = clockMillis.getAsLong() - captureMillis;
        Encoding encoding = null;
        try (ComparedStateFile file = known.task.savesState() ? newFile() : null) {
            var hashes = new HashingOutput(file == null ? OutputStream.nullOutputStream() : file, owner::onWriteStep);
            encode(state, hashes);
            long costMillis = clockMillis.getAsLong() - startMillis;
            encoding = new Encoding(version, hashes.hash(), hashes.unorderedHash(), hashes.length(), costMillis);
            last = encoding;
            owner.afterStateHashed(file == null ? null : file.finish(known.task.slot()));
        } catch (Throwable thrown) {
            onFailure(known, thrown);
        } finally {
            state.release();
        }
        answer(known, encoding, clockMillis.getAsLong() - startMillis);
    }

    private ComparedStateFile newFile() {
        Encoding earlier = last;
        return new ComparedStateFile(directory, earlier == null ? 0 : earlier.bytes, owner.beforeComparedStateWrite());
    }

    private static void encode(CapturedState state, HashingOutput hashes) throws IOException {
        var out = UnstoredOutput.comparedIn(new BufferedOutputStream(hashes, BUFFER_BYTES));
        state.writeTo(out);
        out.flush();
    }

    // ---- both -----------------------------------------------------------------------------------------------

    /** @throws OutOfMemoryError if that is the failure, because it can affect every thread of the node */
    private void onFailure(Known known, Throwable thrown) {
        if (thrown instanceof OutOfMemoryError fatal) {
            throw fatal;
        }
        owner.onHashFailed(known.task.slot(), thrown);
    }

    private void answer(Known known, @Nullable Encoding encoding, long costMillis) {
        var answer = new ComparisonAnswer(
                known.task.slot(),
                known.release,
                known.digest,
                known.results,
                encoding == null ? OptionalLong.empty() : OptionalLong.of(encoding.hash),
                encoding == null ? OptionalLong.empty() : OptionalLong.of(encoding.unorderedHash),
                known.task.savesState(),
                (int) Math.max(0, Math.min(costMillis, Integer.MAX_VALUE)));
        ComparisonAnswer reported = owesDoubt ? answer.withDoubt() : answer;
        if (reported.doubtsBytes()) {
            owesDoubt = false;
        }
        inbox.put(driver -> driver.comparison().onHashed(reported));
    }
}
