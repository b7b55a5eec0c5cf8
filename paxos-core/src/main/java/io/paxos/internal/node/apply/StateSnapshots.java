// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.base.admission.AgreedReleaseException;
import io.paxos.internal.model.EpochList;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.store.ResultBatches;
import io.paxos.internal.node.apply.store.StoreBase;
import io.paxos.internal.node.apply.store.StoredHashes;
import io.paxos.internal.node.failure.Attendance;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.model.SessionId;
import java.io.DataInput;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Captures and replaces the state of a {@link LogApplier}, always between two slots. The source of a replacement is a
 * snapshot, the base of a store, or the data of an old cluster.
 *
 * <p>Used only by the applying thread.
 */
public final class StateSnapshots {
    private final LogApplier log;
    private final Application application;
    private final LogRules rules;
    private final AppliedState state;
    private final ApplyIntegrity integrity;
    private final AttachedSessions attached;
    private final DigestRecorder digests;
    private final LogRecording recording;
    private final SessionId ownSession;
    private final long ownBoot;
    private final int release;
    private final boolean isWitness;
    private boolean hasChangedBytes;

    /** Takes the applier's parts, so these must exist already. */
    StateSnapshots(LogApplier log) {
        this.log = log;
        this.application = log.application();
        this.rules = log.rules();
        this.state = log.state();
        this.integrity = log.integrity();
        this.attached = log.sessions();
        this.digests = log.digests;
        this.recording = log.recording();
        this.ownSession = log.ownAttachment.id;
        this.ownBoot = log.ownAttachment.boot;
        this.release = log.release();
        this.isWitness = ownSession.isOfWitness();
    }

    // ---- capturing ---------------------------------------------------------------------------------------------

    /**
     * Captures the state after the last applied slot, never inside a batch.
     *
     * @throws UnsupportedOperationException if the application does not support snapshots
     */
    public SnapshotContent capture() {
        return capture(recording::sampleIndex);
    }

    private SnapshotContent capture(Supplier<LogIndex> index) {
        byte[] encoded = encodeTables();
        CapturedState captured = application.capture(state.tables().agreedRelease);
        long hash = isWitness ? SnapshotMeta.WITNESS_CHAIN : chainValue();
        return new SnapshotContent(
                state.applied(), state.agreedTimeMillis(), hash, encoded, captured, state.history(), index.get());
    }

    /** Like {@link #capture()}, but the slot does not become a possible floor of the log. */
    public SnapshotContent captureEarly() {
        return capture(recording::indexForRestart);
    }

    /** Captures the tables after the last applied slot, for a store. */
    public StoreBase captureBase() {
        return new StoreBase(
                state.applied(),
                state.agreedTimeMillis(),
                encodeTables(),
                Objects.requireNonNull(state.stored()).batchOfNextSlot());
    }

    public byte[] encodeTables() {
        return state.tables().encode(rules.encodeSections());
    }

    /** See {@link SnapshotContent#chain}. */
    public long chainValue() {
        return digests.chain().value();
    }

    // ---- replacing ---------------------------------------------------------------------------------------------

    /**
     * Replaces the state in one step between slots. Skips a snapshot that is not newer than the applied state.
     *
     * @param snapshotChain see {@link SnapshotContent#chain}
     * @param input the output of {@link CapturedState#writeTo}
     * @throws IOException if the snapshot cannot be read completely; nothing may be applied afterwards
     */
    public InstallResult restore(SnapshotId id, long slotTimeMillis, long snapshotChain, byte[] table, DataInput input)
            throws IOException {
        return restore(id, slotTimeMillis, snapshotChain, table, () -> application.restore(input));
    }

    InstallResult restore(
            SnapshotId id,
            long slotTimeMillis,
            long snapshotChain,
            byte[] table,
            ThrowingRunnable<IOException> replaceState)
            throws IOException {
        integrity.requireIntact(state.applied());
        boolean older = id.slot() <= state.applied();
        if (!older) {
            integrity.beginChange();
            state.load(decodeTables(table, true), slotTimeMillis);
            replaceState.run();
            hasChangedBytes = !isWitness && !application.writesRestoredBytes(state.tables().agreedRelease);
            continueAfter(id.slot(), snapshotChain);
            attached.reportAll();
        }
        return installResult(id, older);
    }

    /** Returns true once after a restore that may have changed the bytes of the state. */
    public boolean takeChangeOfBytes() {
        boolean hasChanged = hasChangedBytes;
        hasChangedBytes = false;
        return hasChanged;
    }

    private ReplicatedTables decodeTables(byte[] encoded, boolean withMembers) throws IOException {
        ReplicatedTables decoded = ReplicatedTables.decode(encoded, rules, withMembers);
        if (!isWitness) {
            AgreedReleaseException.requireRelease(release, decoded.agreedRelease);
        }
        return decoded;
    }

    /** Returns to the tables before the first slot. Follows {@link Application#restoreInitial}. */
    public void restoreInitialTables() throws IOException {
        state.load(ReplicatedTables.reset(rules), 0);
        continueAfter(0, 0);
    }

    public StoredHashes newStoredHashes() {
        return new StoredHashes(ownSession, release);
    }

    /** Replaces the tables with the base of a store. The slots up to the store's are then replayed from its results. */
    public void continueAt(StoreBase base, ResultBatches results) throws IOException {
        integrity.beginChange();
        state.load(
                base.slot() == 0 ? ReplicatedTables.reset(rules) : decodeTables(base.tables(), true),
                base.agreedTimeMillis());
        state.useStore(results);
        results.passSkipsTo(log.skips());
        continueAfter(base.slot(), 0); // only snapshots of a state in memory need the chain
    }

    /** Replays the store's results up to the slot without the log, as if a snapshot had replaced these slots. */
    public void replayStored(long lastSlot) {
        integrity.requireIntact(state.applied());
        integrity.beginChange();
        while (state.applied() < lastSlot) {
            ResultBatches results = Objects.requireNonNull(state.stored());
            long slot = state.applied() + 1;
            log.replayUnreported(results.read(slot).results(), slot, results.lastTape());
        }
        continueAfter(lastSlot, 0);
    }

    /** Loads the tables for an {@link OldClusterReplay}. They are empty if that cluster had no snapshot. */
    public void beginOldCluster(byte[] encoded, long timeMillis) throws IOException {
        integrity.requireIntact(state.applied());
        integrity.beginChange();
        state.enterOldLog();
        state.load(encoded.length == 0 ? ReplicatedTables.reset(rules) : decodeTables(encoded, false), timeMillis);
        state.tables().epochs = EpochList.EMPTY;
        state.tables().attendance = Attendance.ALL_IN;
    }

    void continueAfter(long slot, long snapshotChain) {
        state.continueAfter(slot);
        digests.continueAfter(slot, snapshotChain);
        recording.onStateReplaced();
        attached.forgetPostponed();
        ResultBatches stored = state.stored();
        rules.onStateReplaced(log, stored == null ? null : stored.rangeAfter(slot));
        digests.continueHashesOf(stored, state.applied());
        integrity.endChange();
    }

    public InstallResult installResult(SnapshotId id, boolean skipped) {
        return new InstallResult(
                id,
                skipped,
                restorePoint(id.bytes()),
                state.tables().sessions.nextSequence(ownSession, ownBoot),
                state.tables().sessions.resultsOf(ownSession, ownBoot),
                state.tables().sessions.nothingExpiresBeforeMillis(),
                state.tables().sessions.bootOf(ownSession) > ownBoot,
                state.tables().processes.processOf(ownSession, ownBoot));
    }

    public RestorePoint restorePoint(long snapshotBytes) {
        return new RestorePoint(
                state.applied(),
                state.agreedTimeMillis(),
                snapshotBytes,
                state.tables().members,
                state.hasSession(ownSession),
                state.tables().commitMicros,
                state.attendance());
    }
}
