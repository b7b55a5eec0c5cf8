// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import static io.paxos.internal.base.Checks.checkState;

import io.paxos.internal.base.CheckInputs;
import io.paxos.internal.base.EmittedEvents;
import io.paxos.internal.node.apply.store.DiskApplication;
import io.paxos.internal.simulation.bank.KeyedCommand;
import io.paxos.internal.simulation.client.OperationPayload;
import io.paxos.internal.simulation.world.FaultyCall;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.internal.simulation.world.SimulatedTree;
import io.paxos.internal.snapshot.SnapshotReader;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.internal.snapshot.StoreArchive;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Puts a workload's state machine on the simulated disk. The store is one file of {@link StoreCommit} records, which
 * opening applies to a new machine. A kill loses the commits that are still buffered, and a power loss any that are not
 * flushed.
 */
public final class SimulatedStore implements DiskApplication {
    private static final String FILE = "/commits";

    /** The position of the store's slot in the metadata under the key 0. */
    private static final int HEAD_SLOT_OFFSET = 17;

    private final TracedApplication application;
    private final SimulatedNode node;
    private final SimulatedCluster cluster;
    private final SimulatedTree tree;

    /** The store writes its buffer when it has this size, or at a flush. */
    private final int bufferBytesMax;

    private @Nullable StorageFile file;
    private long fileBytes;
    private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();

    // The committed content. The image and the entries after it result in the state.
    private byte @Nullable [] image;
    private final List<Entry> entries = new ArrayList<>();
    private final TreeMap<Long, byte[]> metadata = new TreeMap<>();

    // The open transaction.
    private byte @Nullable [] openImage;
    private final List<Entry> openEntries = new ArrayList<>();
    private @Nullable Position lastPosition;
    private @Nullable Position committedPosition;

    SimulatedStore(TracedApplication application, SimulatedNode node, SimulatedCluster cluster) {
        this.application = application;
        this.node = node;
        this.cluster = cluster;
        this.tree = node.disk().stores();
        this.bufferBytesMax = List.of(0, 0, 1_000, Integer.MAX_VALUE).get(node.crashRandom.nextInt(4));
    }

    /** Returns the slot of the store in the newest snapshot on the disk, or 0 if that snapshot is no archive. */
    public static long slotOfArchive(SimulatedDisk disk) throws IOException {
        SnapshotStore snapshots = SnapshotStore.open(disk);
        SimulatedTree scratch = new SimulatedDisk("scratch", new SplittableRandom(0)).stores();
        try (SnapshotReader reader =
                snapshots.read(Objects.requireNonNull(snapshots.newest().id()))) {
            if (!reader.meta().isArchive()) {
                return 0;
            }
            scratch.createDirectory(StoreArchive.CURRENT);
            StoreArchive.unpack(reader.state(), scratch, StoreArchive.CURRENT);
        }
        long slot = 0;
        for (byte[] file : scratch.copy().values()) {
            ByteBuffer content = ByteBuffer.wrap(file);
            for (StoreCommit each = StoreCommit.decode(content); each != null; each = StoreCommit.decode(content)) {
                slot = ByteBuffer.wrap(each.metadata().get(0L)).getLong(HEAD_SLOT_OFFSET);
            }
        }
        return slot;
    }

    @Override
    public DirectoryTree tree() {
        return tree;
    }

    @Override
    public void open(String directory) throws IOException {
        checkState(file == null, "the store is opened twice");
        StorageFile opened =
                tree.list(directory).isEmpty() ? tree.create(directory + FILE) : tree.open(directory + FILE);
        ByteBuffer content = ByteBuffer.allocate((int) opened.size());
        StorageIo.readFully(opened, directory + FILE, content, 0);
        image = null;
        lastPosition = null;
        committedPosition = null;
        entries.clear();
        metadata.clear();
        content.flip();
        for (StoreCommit commit = StoreCommit.decode(content); commit != null; commit = StoreCommit.decode(content)) {
            add(commit);
        }
        fileBytes = content.position();
        repair(opened, content);
        application.reload(image, entries, lastPosition);
        file = opened;
    }

    /** Erases a torn tail. After a failed force, also writes the records again, because the disk may lack them. */
    private void repair(StorageFile opened, ByteBuffer content) throws IOException {
        if (content.hasRemaining() || node.disk().hasEverFailed()) {
            content.put(new byte[content.remaining()]);
            StorageIo.writeFully(opened, content.rewind(), 0);
            opened.force();
        }
    }

    private void add(StoreCommit commit) {
        if (commit.image() != null) {
            image = commit.image();
            entries.clear();
        }
        entries.addAll(commit.entries());
        metadata.putAll(commit.metadata());
        metadata.values().removeIf(value -> value.length == 0);
        lastPosition = commit.lastPosition();
        committedPosition = lastPosition;
    }

    private StorageFile requireOpen() {
        return Objects.requireNonNull(file, "the store is used while it is closed");
    }

    @Override
    public byte[] apply(Entry entry) {
        requireOpen();
        Position earlier = lastPosition;
        if (KeyedCommand.in(entry.command()) == null) {
            checkOrder(entry);
        }
        openEntries.add(OperationPayload.copyOf(entry));
        try {
            return application.apply(entry);
        } catch (FaultyCall faulty) {
            if (FaultyCall.endsWith(faulty, FaultyCall.End.UNDOES)) {
                openEntries.remove(openEntries.size() - 1);
                lastPosition = earlier;
            }
            throw faulty;
        }
    }

    @Override
    public boolean hasUndone(EmittedEvents events, Throwable thrown) {
        return application.hasUndone(events, thrown);
    }

    private void checkOrder(Entry entry) {
        Position previous = cluster.storeChecks().positionBefore(entry.position());
        if (lastPosition != null && previous != null && !previous.equals(lastPosition)) {
            cluster.reportViolation(
                    "ExactlyOnce",
                    "the store of " + node.id() + " includes " + lastPosition + " and gets " + entry.position()
                            + ", which follows " + previous);
        }
        lastPosition = entry.position();
    }

    @Override
    public boolean isKeyed() {
        return application.isKeyed();
    }

    @Override
    public List<byte[]> keys(byte[] command) {
        return application.keys(command);
    }

    @Override
    public boolean isTransactional() {
        return application.isTransactional();
    }

    @Override
    public Optional<String> check(List<byte[]> commands, CheckInputs inputs) {
        return application.check(commands, inputs);
    }

    @Override
    public void retain(HashSlotRange range) {
        application.retain(range);
        try {
            openImage = application.snapshotBytes();
        } catch (IOException impossible) {
            throw new UncheckedIOException("a snapshot in memory could not be written", impossible);
        }
        openEntries.clear();
    }

    @Override
    public void fork(String emptyDirectory) throws IOException {
        checkpoint(emptyDirectory);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        byte[] snapshot = ((InputStream) in).readAllBytes();
        application.reload(snapshot, List.of(), null);
        openImage = snapshot;
    }

    @Override
    public void commit(Map<Long, byte[]> changes) throws IOException {
        requireOpen();
        StoreCommit commit = new StoreCommit(openImage, List.copyOf(openEntries), changes, lastPosition);
        openImage = null;
        openEntries.clear();
        add(commit);
        buffer.write(commit.encode());
        if (buffer.size() >= bufferBytesMax) {
            writeBuffer();
        }
    }

    private void writeBuffer() throws IOException {
        StorageIo.writeFully(requireOpen(), ByteBuffer.wrap(buffer.toByteArray()), fileBytes);
        fileBytes += buffer.size();
        buffer.reset();
    }

    @Override
    public byte @Nullable [] metadata(long key) {
        requireOpen();
        return metadata.get(key);
    }

    @Override
    public void flush() throws IOException {
        writeBuffer();
        requireOpen().force();
    }

    /** The machine has the committed state, unless a failed command has interrupted its batch. */
    @Override
    public void checkpoint(String emptyDirectory) throws IOException {
        requireOpen();
        var committed = new StoreCommit(image, entries, metadata, committedPosition);
        StoreCommit all;
        try {
            all = openEntries.isEmpty()
                    ? new StoreCommit(application.snapshotBytes(), List.of(), metadata, lastPosition)
                    : committed;
        } catch (UnsupportedOperationException noSnapshots) {
            all = committed;
        }
        StorageIo.writeFully(tree.create(emptyDirectory + FILE), ByteBuffer.wrap(all.encode()), 0);
    }

    @Override
    public void close() {
        requireOpen();
        file = null;
        buffer.reset();
        openImage = null;
        openEntries.clear();
    }

    @Override
    public int release() {
        return application.release();
    }

    @Override
    public OptionalLong digest() {
        return application.digest();
    }
}
