// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory directory with the failure modes of a real disk.
 *
 * <p>A power loss randomly keeps or loses each 512-byte sector that was not yet forced (fsynced). It can also undo
 * unforced changes of the directory. Killing the process loses nothing. After a failed force, all cached data counts as
 * written, although some of it never reaches the disk.
 *
 * <p>{@link #losePowerAtCall} can cut the power in the middle of an operation that calls the disk several times.
 */
public final class SimulatedDisk implements Storage {

    /** The unit that a disk writes atomically. */
    static final int SECTOR_BYTES = 512;

    /** The unit in which the journal writes segments. */
    private static final int BLOCK_BYTES = 4096;

    private static final String SNAPSHOT = ".snap";

    private final String name;
    private final SplittableRandom random;
    private TreeMap<String, SimulatedFile> files = new TreeMap<>();
    private TreeMap<String, SimulatedFile> durableEntries = new TreeMap<>();
    private boolean entriesChanged;
    private long cacheId = 1;
    private boolean isFrozen;
    private final SimulatedTree stores = new SimulatedTree(this);
    private boolean locked;
    private @Nullable SimulatedDisk hostLog;

    /** Increases when a process ends, which invalidates its open files and its lock. */
    private int generation;

    private int callsUntilPowerLoss;
    private boolean powerCut;
    private int writesUntilFailure;
    private int forcesUntilFailure;
    private int readsUntilFailure;
    private boolean keepsOlderSectors;
    private SimulatedVolume volume = new SimulatedVolume(this::bytesUsed);
    private boolean hasFailed;
    private final List<Throwable> injectedFailures = new ArrayList<>();

    public SimulatedDisk(String name, SplittableRandom random) {
        this.name = name;
        this.random = random;
    }

    // ---- faults ---------------------------------------------------------------------------------------------

    /**
     * Schedules a power cut. The next {@code calls - 1} calls that change the disk are unaffected. All later changes
     * fail, until {@link #powerLoss} is called.
     */
    public void losePowerAtCall(int calls) {
        callsUntilPowerLoss = calls;
        powerCut = false;
    }

    /** Returns whether the scheduled power cut has occurred. */
    public boolean isPowerCut() {
        return powerCut;
    }

    /** Returns whether calls fail now, because the planned power loss has begun. */
    public boolean isLosingPower() {
        return powerCut && callsUntilPowerLoss > 0;
    }

    public SimulatedTree stores() {
        return stores;
    }

    /** Makes one write fail: the n-th from now, where 1 is the next. */
    public void failWrite(int n) {
        writesUntilFailure = n;
    }

    /** Makes one force fail: the n-th from now, where 1 is the next. */
    public void failForce(int n) {
        forcesUntilFailure = n;
    }

    /** Makes one read fail: the n-th from now, where 1 is the next. */
    public void failRead(int n) {
        readsUntilFailure = n;
    }

    /** Keeps the previous contents of forced sectors, for {@link #loseProvenSector}. */
    public void keepOlderSectors() {
        keepsOlderSectors = true;
        files.values().forEach(SimulatedFile::keepOlderSectors);
    }

    public SimulatedVolume volume() {
        return volume;
    }

    public void placeNextTo(@Nullable SimulatedDisk log) {
        hostLog = log;
    }

    @Override
    public @Nullable SimulatedDisk sibling(String directory) {
        return hostLog;
    }

    /** Like a real host, a simulated one has no id for the files of its replicas. */
    @Override
    public long cacheId(String file) {
        return hostLog == null ? cacheId : 0;
    }

    public void placeOn(SimulatedVolume shared) {
        volume = shared;
    }

    /** Limits the total size of all files on the volume. */
    public void limitCapacity(long bytes) {
        volume.capacityBytes = bytes;
    }

    /**
     * Returns whether a call has failed since {@link #forgetFailures}. After such a failure, the node is allowed to
     * stop.
     */
    public boolean hasFailed() {
        return hasFailed;
    }

    public boolean hasEverFailed() {
        return !injectedFailures.isEmpty();
    }

    /** Returns whether this disk has injected the failure or one of its causes, even before {@link #forgetFailures}. */
    public boolean hasCaused(@Nullable Throwable failure) {
        return failure != null && (injectedFailures.contains(failure) || hasCaused(failure.getCause()));
    }

    public void forgetFailures() {
        hasFailed = false;
        writesUntilFailure = 0;
        forcesUntilFailure = 0;
        readsUntilFailure = 0;
        callsUntilPowerLoss = 0;
    }

    /** Releases the lock and the open files of a killed process. All data stays. */
    public void kill() {
        generation++;
        locked = false;
        callsUntilPowerLoss = 0;
    }

    /** Simulates a power loss, which keeps or loses unforced data at random. */
    public void powerLoss() {
        kill();
        cacheId++;
        if (entriesChanged && random.nextBoolean()) {
            files = new TreeMap<>(durableEntries);
        }
        for (SimulatedFile file : files.values()) {
            file.losePower(random);
        }
        stores.losePower(random);
        durableEntries = new TreeMap<>(files);
        entriesChanged = false;
    }

    /** Deletes all files. */
    public void wipe() {
        kill();
        cacheId++;
        files = new TreeMap<>();
        stores.rollBack(Map.of());
        durableEntries = new TreeMap<>();
        entriesChanged = false;
    }

    /** Returns a backup of all files. */
    public SortedMap<String, byte[]> copy() {
        SortedMap<String, byte[]> copy = stores.copy();
        files.forEach((file, content) -> copy.put(file, content.content()));
        return copy;
    }

    /** Restores a backup. */
    public void rollBack(Map<String, byte[]> copy) {
        wipe();
        copy.forEach((file, bytes) -> files.put(file, new SimulatedFile(bytes)));
        files.keySet().removeIf(SimulatedTree::holds);
        stores.rollBack(copy);
        durableEntries = new TreeMap<>(files);
    }

    /**
     * Flips a bit in the newest journal segment, before the start of its last completed append. An append starts only
     * after the previous one is durable. The last append thus proves that all earlier bytes were written completely.
     * Recovery therefore cannot mistake the damage for an interrupted write. Returns the location, or null if there are
     * no such bytes.
     */
    public @Nullable String flipProvenBit() {
        return flipRecentBit(Integer.MAX_VALUE);
    }

    /** Like {@link #flipProvenBit}, but only within this many bytes at the end of its range. */
    public @Nullable String flipRecentBit(int bytesMax) {
        Map.Entry<String, SimulatedFile> last = newestSegment();
        if (last == null || last.getValue().provenBytes() == 0) {
            return null;
        }
        int provenBytes = last.getValue().provenBytes();
        int bytes = Math.min(bytesMax, provenBytes);
        long bit = 8L * (provenBytes - bytes) + random.nextLong(8L * bytes);
        last.getValue().flip(bit);
        return last.getKey() + " bit " + bit;
    }

    /**
     * Replaces a sector with zeros or older data, in the same range as {@link #flipProvenBit}. Returns the location, or
     * null if nothing changed.
     */
    public @Nullable String loseProvenSector() {
        Map.Entry<String, SimulatedFile> last = newestSegment();
        int sectors = last == null ? 0 : last.getValue().provenBytes() / SECTOR_BYTES;
        if (last == null || sectors == 0) {
            return null;
        }
        int sector = random.nextInt(sectors);
        boolean older = random.nextBoolean();
        return last.getValue().loseSector(sector, older)
                ? last.getKey() + " sector " + sector + (older ? " is an older one" : " is zeros")
                : null;
    }

    /** Damages one or two of a host log's last proven blocks, or cuts or deletes its file. Returns a description. */
    public String damageHostLog(SplittableRandom faultRandom) {
        SortedMap<String, SimulatedFile> logs = files.subMap("log-", "log.");
        SimulatedFile file = logs.isEmpty() ? null : existingFile(logs.lastKey());
        int blocks = file == null ? 0 : (file.provenBytes() + BLOCK_BYTES / 2) / BLOCK_BYTES;
        if (file == null || blocks == 0) {
            wipe();
            return " is deleted";
        }
        int last = Math.max(0, blocks - 1 - faultRandom.nextInt(3));
        if (faultRandom.nextInt(8) == 0) {
            file.truncate(last * BLOCK_BYTES);
            return " is cut at block " + last;
        }
        int first = Math.max(0, last - faultRandom.nextInt(2));
        for (int block = first; block <= last; block++) {
            file.flip(8L * block * BLOCK_BYTES + faultRandom.nextInt(SECTOR_BYTES));
        }
        return ", blocks " + first + " to " + last;
    }

    /** Returns the highest slot in the name of a snapshot file, or 0. */
    public long newestSnapshotSlot() {
        NavigableSet<Long> slots = snapshotSlots();
        return slots.isEmpty() ? 0 : slots.last();
    }

    /** Returns the slots in the names of the snapshot files. */
    public NavigableSet<Long> snapshotSlots() {
        NavigableSet<Long> slots = new TreeSet<>();
        for (String file : files.keySet()) {
            if (file.endsWith(SNAPSHOT)) {
                String slot = file.substring(file.indexOf('-') + 1, file.length() - SNAPSHOT.length());
                slots.add(Long.parseLong(slot, 16));
            }
        }
        return slots;
    }

    /**
     * Corrupts, truncates or deletes the newest snapshot file or all of them, including partial transfers. Returns a
     * description, or null if there are no such files.
     */
    public @Nullable String damageSnapshots(SplittableRandom faultRandom) {
        List<String> found = files.keySet().stream()
                .filter(file -> file.endsWith(SNAPSHOT) || file.endsWith(".part"))
                .toList();
        if (found.isEmpty()) {
            return null;
        }
        boolean all = faultRandom.nextInt(3) == 0;
        StringJoiner description = new StringJoiner(", ");
        for (String file : all ? found : found.subList(found.size() - 1, found.size())) {
            description.add(file + damage(file, faultRandom));
        }
        return description.toString();
    }

    private String damage(String file, SplittableRandom faultRandom) {
        SimulatedFile content = existingFile(file);
        int kind = faultRandom.nextInt(3);
        if (kind == 0 || content.length() == 0) {
            files.remove(file);
            durableEntries.remove(file);
            return " is deleted";
        }
        if (kind == 1) {
            content.truncate(faultRandom.nextInt(content.length()));
            return " is cut to " + content.length() + " bytes";
        }
        long bit = faultRandom.nextLong(8L * content.length());
        content.flip(bit);
        return " bit " + bit;
    }

    private SimulatedFile existingFile(String file) {
        return Objects.requireNonNull(files.get(file));
    }

    private Map.@Nullable Entry<String, SimulatedFile> newestSegment() {
        return files.descendingMap().entrySet().stream()
                .filter(file ->
                        file.getKey().startsWith("segment-") && file.getKey().endsWith(".log"))
                .findFirst()
                .orElse(null);
    }

    public long bytesUsed() {
        return files.values().stream().mapToLong(SimulatedFile::length).sum();
    }

    /** Returns a hash of all names and contents. */
    public long checksum() {
        long sum = 0;
        for (Map.Entry<String, SimulatedFile> each : files.entrySet()) {
            sum = sum * 31 + each.getKey().hashCode();
            sum = sum * 31 + each.getValue().checksum();
        }
        return sum;
    }

    // ---- the storage ----------------------------------------------------------------------------------------

    /** While this is set, all changes fail without an effect. */
    public void setFrozen(boolean frozen) {
        isFrozen = frozen;
    }

    public void failIfPowerIsCut() throws IOException {
        checkIo(!isFrozen, "the thread hangs");
        if (callsUntilPowerLoss > 0 && --callsUntilPowerLoss == 0) {
            callsUntilPowerLoss = 1;
            powerCut = true;
            throw new IOException("the power has failed");
        }
    }

    private IOException failure(String what) {
        hasFailed = true;
        IOException failure = new IOException(what);
        injectedFailures.add(failure);
        return failure;
    }

    @Override
    public List<String> list() {
        return List.copyOf(files.keySet());
    }

    @Override
    public StorageFile create(String file) throws IOException {
        failIfPowerIsCut();
        if (files.containsKey(file)) {
            throw new FileAlreadyExistsException(file);
        }
        SimulatedFile content = new SimulatedFile(new byte[0]);
        if (keepsOlderSectors) {
            content.keepOlderSectors();
        }
        files.put(file, content);
        entriesChanged = true;
        return new OpenFile(content, 1);
    }

    @Override
    public StorageFile open(String file) throws IOException {
        return new OpenFile(existing(file), 1);
    }

    @Override
    public StorageFile openToWrite(String file) throws IOException {
        return open(file);
    }

    @Override
    public StorageFile openInBlocks(String file) throws IOException {
        return new OpenFile(existing(file), BLOCK_BYTES);
    }

    /** Opens a file of the {@link #stores}, which suffers the same faults as all others. */
    StorageFile open(SimulatedFile file) {
        return new OpenFile(file, 1);
    }

    private SimulatedFile existing(String file) throws FileNotFoundException {
        SimulatedFile content = files.get(file);
        if (content == null) {
            throw new FileNotFoundException(file);
        }
        return content;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        failIfPowerIsCut();
        SimulatedFile content = existing(from);
        files.remove(from);
        files.put(to, content);
        entriesChanged = true;
    }

    @Override
    public void delete(String file) throws IOException {
        failIfPowerIsCut();
        existing(file);
        files.remove(file);
        entriesChanged = true;
    }

    @Override
    public void force() throws IOException {
        failIfPowerIsCut();
        durableEntries = new TreeMap<>(files);
        entriesChanged = false;
    }

    @Override
    public Closeable lock(String file) throws IOException {
        checkIo(!locked, name + " is open already");
        locked = true;
        int lockGeneration = generation;
        return () -> {
            if (generation == lockGeneration) {
                locked = false;
            }
        };
    }

    @Override
    public String toString() {
        return name;
    }

    private final class OpenFile implements StorageFile {

        private final SimulatedFile file;
        private final int blockBytes;
        private final int openGeneration = generation;

        OpenFile(SimulatedFile file, int blockBytes) {
            this.file = file;
            this.blockBytes = blockBytes;
        }

        @Override
        public int blockBytes() {
            return blockBytes;
        }

        private void requireAlive() throws IOException {
            checkIo(generation == openGeneration, "the process that opened the file has ended");
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            requireAlive();
            if (position % blockBytes != 0 || source.remaining() % blockBytes != 0) {
                throw new IOException("the write is not aligned to blocks");
            }
            failIfPowerIsCut();
            if (writesUntilFailure > 0 && --writesUntilFailure == 0) {
                // A failed write can be partial.
                int writtenBytes = random.nextInt(source.remaining() + 1);
                file.write(source.slice(source.position(), writtenBytes), (int) position);
                throw failure("input/output error");
            }
            long growth = position + source.remaining() - file.length();
            if (growth > 0 && volume.lacksSpaceFor(growth)) {
                throw failure("no space left on device");
            }
            return file.write(source, (int) position);
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            requireAlive();
            if (readsUntilFailure > 0 && --readsUntilFailure == 0) {
                throw failure("input/output error");
            }
            return file.read(target, position);
        }

        @Override
        public long size() throws IOException {
            requireAlive();
            return file.length();
        }

        @Override
        public void force() throws IOException {
            requireAlive();
            failIfPowerIsCut();
            if (forcesUntilFailure > 0 && --forcesUntilFailure == 0) {
                file.failForce(random);
                throw failure("input/output error");
            }
            file.force();
        }

        @Override
        public void close() {}
    }
}
