// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.hostlog.ReplicaEntry;
import io.paxos.internal.hostlog.SegmentPiece;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/**
 * Opens and settles the journals that share a {@link HostLog}. To <em>settle</em> a directory is to move its records
 * out of that log. Internal: applications must not depend on this class. Thread-safe.
 */
public final class SharingJournals {
    private final HostLog log;
    private final WriteBuffers buffers = new WriteBuffers();
    private final IncarnationTable incarnations = new IncarnationTable();
    private final Set<Incarnation> startingAgain = ConcurrentHashMap.newKeySet();

    public SharingJournals(HostLog log) {
        this.log = log;
    }

    /** Reads the identity of a directory, which may be open. Call it for all directories before the first settles. */
    public InspectedJournal.Owner register(Storage storage) throws IOException {
        InspectedJournal.Owner owner = SurvivingLog.ownerOf(storage);
        incarnations.add(owner.member().incarnation(), owner.cluster());
        return owner;
    }

    /** Records a directory whose identity is known. */
    public void register(Incarnation incarnation, ClusterId group) {
        incarnations.add(incarnation, group);
    }

    /** Like {@link #register(Storage)}, but skips a directory whose identity is unreadable. */
    public void registerIfReadable(Storage storage) {
        try {
            var _ = register(storage);
        } catch (IOException unreadable) {
            // Such a directory cannot use the log.
        }
    }

    /** Draws an incarnation that no registered directory has. The log also lists directories that were moved away. */
    public Incarnation drawIncarnation(ClusterId group, RandomGenerator random, boolean isWitness) {
        Incarnation drawn;
        do {
            drawn = Incarnation.draw(random, isWitness);
        } while (log.hasEntryOf(drawn) || !incarnations.tryReserve(drawn, group));
        return drawn;
    }

    /** Settles the directory, and then opens it like {@link SegmentedJournal#open}. */
    public Journal open(Storage storage, ClusterId cluster, NodeId node, JournalOptions options, long coveredSlot)
            throws IOException {
        JournalDirectory directory = JournalDirectory.open(storage, cluster, node);
        try {
            settle(directory);
            Incarnation own = directory.identity().self().incarnation();
            var journal = new SegmentedJournal(directory, options, coveredSlot, buffers);
            return new SharingJournal(journal, directory, log, incarnations, () -> startingAgain.remove(own));
        } catch (Throwable failed) {
            directory.close();
            throw failed;
        }
    }

    /** Makes the next close of this journal spend one force, so that the start after it needs only one. */
    public void expectNextStart(Incarnation journal) {
        startingAgain.add(journal);
    }

    /** Settles a closed journal. Throws if it needs entries that the log has lost. */
    public void settle(Storage storage) throws IOException {
        Identity identity = JournalDirectory.readIdentity(storage);
        if (log.entryOf(identity.self().incarnation().bits()) == null) {
            identity.requireSettled(storage);
            return;
        }
        try (JournalDirectory directory = JournalDirectory.open(
                storage, identity.cluster(), identity.self().node())) {
            settle(directory);
            directory.identity().requireSettled(storage);
        }
    }

    private void settle(JournalDirectory directory) throws IOException {
        Identity identity = directory.identity();
        ReplicaEntry entry = log.entryOf(identity.self().incarnation().bits());
        if (entry == null) {
            return; // The recovery refuses a directory that needs one.
        }
        if (incarnations.isAmbiguous(identity.self().incarnation()) && !EntryChecks.isFromGroupOf(entry, identity)) {
            if (entry.pieces().isEmpty()) {
                log.leave(entry.incarnation()); // No directory can ever prove that it owns this entry.
            }
            return;
        }
        if (!identity.needsHostLog()) {
            directory.storage().force(); // The last process may have died before the cleared flag was durable.
            boolean isOwn = !identity.self().isWitness() || EntryChecks.isFromGroupOf(entry, identity);
            if (isOwn && entry.lastRecord() > identity.forced().record()) {
                // With this proof, the recovery notices a directory that is older than the log.
                directory.writeIdentity(identity.withHostLog(false, entry.lastRecord()));
            }
        } else if (!EntryChecks.isOutdated(entry, identity, directory.storage())) {
            replay(entry, directory.storage(), identity.lastSegment());
            directory.writeIdentity(identity.withHostLog(false, entry.lastRecord()));
        }
        log.leave(entry.incarnation());
    }

    /** Also writes pieces that are readable in the segment, because a failed force leaves them only in the cache. */
    private static void replay(ReplicaEntry entry, Storage storage, long lastSegment) throws IOException {
        try (StorageFile file = storage.openToWrite(SegmentHeader.fileName(lastSegment))) {
            for (SegmentPiece piece : entry.pieces()) {
                if (piece.segment() == lastSegment) { // Earlier segments are forced.
                    StorageIo.writeFully(file, ByteBuffer.wrap(piece.bytes()), piece.offset());
                }
            }
            file.force();
        }
    }
}
