// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.base.EventOverflow;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.Appliers;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.EventOverflowException;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.apply.SnapshotFiles;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.node.apply.StateDigest;
import io.paxos.internal.node.apply.store.DiskApplication;
import io.paxos.internal.node.apply.store.DiskState;
import io.paxos.internal.node.apply.store.StoreFlush;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.internal.snapshot.WriteThrottle;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.model.SessionId;
import io.paxos.simulation.RecordingTree;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The production code of one node's store, on a simulated disk and without a driver. Slot 1 opens a client's session.
 * Each later slot adds 1 to a sum, with the slot as its sequence number, and returns the new sum.
 */
public final class StoreRig {
    static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));
    static final SessionId CLIENT = SessionId.ofNode(new MemberId(new NodeId(2), new Incarnation(22)));
    public static final Founding FOUNDING = founding(1);
    static final long DIGEST_EVERY_SLOTS = 4;

    /** The highest key of the stored hashes. */
    static final long HASHES_KEY = -1_025;

    final SimulatedDisk disk;
    final List<String> treeCalls = new ArrayList<>();
    Sum sum;
    LogApplier applier;
    SnapshotFiles files;
    DiskState state;

    /** The node and the state machine of the next start. */
    MemberId self = SELF;

    int release;
    boolean hasDigest = true;

    /** The store directory whose opening fails. */
    String unopenable = "";

    /** The free space that the store's directory reports. */
    long usableBytes = Storage.UNKNOWN_BYTES;

    StoreRig(long seed) {
        this.disk = new SimulatedDisk("disk", new SplittableRandom(seed));
    }

    /** Returns a node that has applied the slots, and has flushed its store after the base. */
    static StoreRig withSlots(long seed, long baseSlot, long lastSlot) throws IOException {
        StoreRig rig = new StoreRig(seed);
        rig.start(0, 0);
        rig.applyUpTo(baseSlot);
        rig.flush();
        rig.applyUpTo(lastSlot);
        return rig;
    }

    static Founding founding(long id) {
        return new Founding(
                new FoundingId(0, id), new Membership(1, List.of(SELF), List.of(), new QuorumSystem.Majority(), 4));
    }

    static Proposal slot(long slot) {
        return slot(slot, new byte[1]);
    }

    static Proposal slot(long slot, byte[] payload) {
        Command.Kind kind = slot == 1 ? Command.Kind.SESSION_OPEN : Command.Kind.COMMAND;
        Command command = new Command(kind, CLIENT, 1, slot, 0, payload);
        return new Proposal(slot, new Ballot(1, SELF), new Batch(0, slot, 0, List.of(command)).encode());
    }

    RestorePoint start(long floor, long knownChosen) throws IOException {
        return start(FOUNDING, floor, knownChosen);
    }

    /** Starts a new process, whose journal holds these facts. */
    RestorePoint start(Founding founding, long floor, long knownChosen) throws IOException {
        disk.kill();
        return startWithoutKill(founding, floor, knownChosen);
    }

    RestorePoint startWithoutKill(Founding founding, long floor, long knownChosen) throws IOException {
        sum = new Sum();
        applier = Appliers.of(sum, SessionId.ofNode(self), 1, DIGEST_EVERY_SLOTS);
        files = new SnapshotFiles(SnapshotStore.open(withFreeSpace(disk)));
        state = new DiskState(sum, applier, files);
        DurableState recovered = new DurableState(
                SELF,
                1,
                founding,
                founding != null,
                Ballot.NONE,
                0,
                floor,
                knownChosen,
                0,
                List.of(),
                List.of(),
                List.of(),
                false);
        return state.start(state.open(recovered).snapshot(), floor);
    }

    private static Storage withFreeSpace(Storage storage) {
        return reporting(Storage.class, storage, () -> Long.MAX_VALUE);
    }

    public static <T> T reporting(Class<T> type, T target, LongSupplier usableBytes) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    try {
                        return method.getName().equals("usableBytes")
                                ? usableBytes.getAsLong()
                                : method.invoke(target, arguments);
                    } catch (InvocationTargetException failed) {
                        throw failed.getCause();
                    }
                }));
    }

    /** Applies or replays the slots, with one commit each, and returns their digests. */
    List<StateDigest> applyUpTo(long lastSlot) {
        List<StateDigest> digests = new ArrayList<>();
        while (applier.applied() < lastSlot) {
            digests.addAll(applier.apply(List.of(slot(applier.applied() + 1))).digests());
        }
        return digests;
    }

    StoreFlush capture() {
        return state.capture(new ApplyTask.Flush(FOUNDING, 0, ApplyTask.Flush.Copy.NONE, 0));
    }

    StoreFlush flush() {
        StoreFlush flush = capture();
        assertTrue(state.commitBase(flush.base()));
        state.flush(flush.base());
        return flush;
    }

    SnapshotId pack(StoreFlush flush) throws IOException {
        return state.pack(flush, disk, WriteThrottle.NONE);
    }

    SnapshotId offer(StoreFlush flush) throws IOException {
        return state.offer(flush, flush.base().slot(), WriteThrottle.NONE);
    }

    /** Stores another node's snapshot, without installing it. An archive arrives as files. */
    void receive(StoreRig source, SnapshotId id) throws IOException {
        long offset = files.receive(id);
        files.store(
                id,
                offset,
                source.files
                        .read(new SnapshotReadRequest(1, id, offset, 1 << 20), null)
                        .bytes());
        files.finish(id, WriteThrottle.NONE);
    }

    /** Like {@link #receive}, while the store's volume is full. An archive then arrives as a snapshot file. */
    void receivePacked(StoreRig source, SnapshotId id) throws IOException {
        long before = usableBytes;
        usableBytes = 0;
        receive(source, id);
        usableBytes = before;
    }

    /** Returns the cached result of the command in the slot, or -1 if there is none. */
    long resultOf(long slot) {
        SessionResult result = applier.state().statusOf(CLIENT, 1, slot).result();
        return result == null || result.status() != SessionResult.Status.APPLIED
                ? -1
                : ByteBuffer.wrap(result.result()).getLong();
    }

    /** Continues to the slot, and checks that each command took effect once and has kept its result. */
    void assertContinuesTo(long lastSlot) {
        applyUpTo(lastSlot);
        assertEquals(lastSlot - 1, sum.value);
        for (long slot = 2; slot <= lastSlot; slot++) {
            assertEquals(slot - 1, resultOf(slot), "the result of slot " + slot);
        }
    }

    List<String> storeDirectories() {
        return disk.stores().directories();
    }

    /** A store that appends each commit to its file, without a force. */
    final class Sum implements DiskApplication {
        final TreeMap<Long, byte[]> metadata = new TreeMap<>();
        long value;
        int applyCalls;
        int resultBytes = Long.BYTES;
        EventOverflow overflow;
        private StorageFile file;
        private long fileBytes;

        @Override
        public DirectoryTree tree() {
            return RecordingTree.of(reporting(DirectoryTree.class, disk.stores(), () -> usableBytes), treeCalls);
        }

        @Override
        public void open(String directory) throws IOException {
            if (directory.equals(unopenable)) {
                throw new IOException("unknown format");
            }
            String path = directory + "/sum";
            file = tree().list(directory).isEmpty() ? tree().create(path) : tree().open(path);
            ByteBuffer content = ByteBuffer.allocate((int) file.size());
            StorageIo.readFully(file, path, content, 0);
            content.flip();
            value = 0;
            metadata.clear();
            for (StoreCommit each = StoreCommit.decode(content); each != null; each = StoreCommit.decode(content)) {
                value = ByteBuffer.wrap(each.image()).getLong();
                put(each.metadata());
            }
            fileBytes = content.position();
            StorageIo.writeFully(file, ByteBuffer.allocate(content.remaining()), fileBytes);
        }

        private void put(Map<Long, byte[]> changes) {
            metadata.putAll(changes);
            metadata.values().removeIf(bytes -> bytes.length == 0);
        }

        private ByteBuffer commitOf(Map<Long, byte[]> changes) throws IOException {
            byte[] image = ByteBuffer.allocate(Long.BYTES).putLong(value).array();
            return ByteBuffer.wrap(new StoreCommit(image, List.of(), changes, null).encode());
        }

        @Override
        public byte[] apply(Entry entry) {
            if (overflow != null) {
                throw new EventOverflowException(overflow);
            }
            applyCalls++;
            return ByteBuffer.allocate(resultBytes).putLong(++value).array();
        }

        @Override
        public OptionalLong digest() {
            return hasDigest ? OptionalLong.of(value) : OptionalLong.empty();
        }

        @Override
        public int release() {
            return release;
        }

        /** Returns the keys of the base, the head and the result batches. */
        NavigableSet<Long> tableKeys() {
            return metadata.tailMap(HASHES_KEY, false).navigableKeySet();
        }

        @Override
        public void commit(Map<Long, byte[]> changes) throws IOException {
            ByteBuffer commit = commitOf(changes);
            StorageIo.writeFully(file, commit, fileBytes);
            fileBytes += commit.capacity();
            put(changes);
        }

        @Override
        public byte[] metadata(long key) {
            return metadata.get(key);
        }

        @Override
        public void flush() throws IOException {
            file.force();
        }

        @Override
        public void checkpoint(String emptyDirectory) throws IOException {
            StorageIo.writeFully(tree().create(emptyDirectory + "/sum"), commitOf(metadata), 0);
        }

        @Override
        public void fork(String emptyDirectory) throws IOException {
            throw new IOException("this store cannot fork");
        }

        @Override
        public void close() {
            file = null;
        }
    }
}
