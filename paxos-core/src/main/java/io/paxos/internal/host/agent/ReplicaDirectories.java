// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.group.InheritedHolds;
import io.paxos.internal.host.HostJournals;
import io.paxos.internal.host.placement.Lineage;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.message.Claim;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.node.apply.Fork;
import io.paxos.internal.node.driver.read.LogAccount;
import io.paxos.internal.node.work.LogFiles;
import io.paxos.internal.node.work.NodeStart;
import io.paxos.internal.snapshot.InspectedSnapshot;
import io.paxos.internal.storage.FileStatus;
import io.paxos.internal.storage.ForeignFiles;
import io.paxos.internal.storage.Storage;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Creates and deletes the directories of replicas. A directory gets and loses its name by a rename, so a crash never
 * leaves half of one. Every operation can be repeated after a failure.
 */
public record ReplicaDirectories(HostStorage storage, HostJournals journals, ClusterId cluster, NodeId self) {
    /** Ends the name of a replica that has ended, but may hold needed data. Only an operator deletes it. */
    public static final String KEPT_SUFFIX = ".kept";

    private static final String NEW_SUFFIX = ".new";
    private static final String DELETED_SUFFIX = ".deleted";
    private static final Pattern LEFTOVER = Pattern.compile("\\d+-(restore-)?\\d+\\.(new|deleted)");

    /** Returns the name of the directory into which one attempt of a restore writes. A restart deletes it. */
    public static String restoreName(int group, long attempt) {
        return restorePrefix(group) + attempt + NEW_SUFFIX;
    }

    /** Returns how the names of all attempts to restore the group begin. */
    public static String restorePrefix(int group) {
        return group + "-restore-";
    }

    /** Deletes the leftovers of a crash, and returns the replicas by group. Dormant ones stay unread. */
    SortedMap<Integer, ReplicaDirectory> open(Predicate<ReplicaDirectory> isDormant) throws IOException {
        storage.force(); // The last process may have died between a rename and its force.
        SortedMap<Integer, ReplicaDirectory> found = new TreeMap<>();
        List<String> names = storage.list();
        for (String name : names) {
            if (LEFTOVER.matcher(name).matches()) {
                storage.discard(name);
            } else if (name.endsWith(KEPT_SUFFIX)) {
                journals.sharing().registerIfReadable(storage.directory(name));
            }
            ReplicaDirectory directory = ReplicaDirectory.named(name)
                    .map(named -> isDormant.test(named) ? named : read(named))
                    .orElse(null);
            ReplicaDirectory other = directory == null ? null : found.put(directory.group(), directory);
            if (other != null) {
                throw new IOException(storage.directory(name) + " and " + other.name()
                        + " are replicas of the same group; move away the one that was copied here");
            }
        }
        addReservations(names, found);
        if (!found.isEmpty()) {
            markIfPossible();
        }
        return found;
    }

    private void addReservations(List<String> names, SortedMap<Integer, ReplicaDirectory> found) throws IOException {
        for (String name : names) {
            Reservation reservation = Reservation.named(name).orElse(null);
            if (reservation != null && found.containsKey(reservation.group())) {
                storage.delete(name); // A copy has brought it back. It must not outlive the directory.
                storage.force();
            } else if (reservation != null) {
                journals.sharing().register(reservation.incarnation(), reservation.nameIn(cluster));
                found.put(reservation.group(), reservation.toDirectory(cluster, self));
            }
        }
    }

    /** Earlier releases wrote no mark. A full disk must not prevent a start for the lack of one. */
    private void markIfPossible() {
        try {
            storage.mark();
        } catch (IOException ignored) {
            // The next start, or the next new replica, tries again.
        }
    }

    /** Returns whether the disk has never held a replica, like a mount point without its disk. */
    boolean isUnused() throws IOException {
        return !storage.isMarked() && storage.list().stream().allMatch(ForeignFiles::isForeign);
    }

    /** Reads the identity again. Returns null if the directory is missing or empty, and not reserved. */
    @Nullable
    ReplicaDirectory read(ReplicaDirectory directory) {
        Storage files = storage.directory(directory.name());
        try {
            if (files.list().isEmpty()) {
                return directory.reservation() == null ? null : directory;
            }
            if (!directory.damage().isEmpty()) {
                storage.force(); // The failure may have come between a rename and its force.
            }
            InspectedJournal.Owner owner = journals.sharing().register(files);
            boolean isOwn = owner.member().node().equals(self)
                    && GroupName.parse(owner.cluster())
                            .filter(name -> name.cluster().equals(cluster) && name.group() == directory.group())
                            .isPresent();
            checkIo(isOwn, files + " belongs to " + owner.member().node() + " of " + owner.cluster());
            long forkSlot = owner.isActivated() ? 0 : Fork.slotIn(files, storage.storesIn(directory.name()));
            return new ReplicaDirectory(directory.group(), directory.assignment(), owner, "", forkSlot, null);
        } catch (IOException | RuntimeException unreadable) {
            return new ReplicaDirectory(
                    directory.group(), directory.assignment(), null, ReplicaWork.describe(unreadable));
        }
    }

    /** Records the incarnation of a directory that stays unread. */
    void register(DormantTable.Row row) {
        journals.sharing()
                .register(
                        row.claim().incarnation(),
                        new GroupName(cluster, row.group(), row.hashSlotGroups()).toClusterId());
    }

    /** Returns false also if the directory is unreadable. */
    boolean hasFilesAtMost(int count, DormantTable.Row row) {
        try {
            return storage.directory(row.directory().name()).list().size() <= count;
        } catch (IOException unreadable) {
            return false;
        }
    }

    /**
     * Returns an upper bound of the retained log of a closed replica whose account is unknown. Only a replica with an
     * index retains any. The replica's next start corrects the estimate.
     */
    LogAccount estimateLog(DormantTable.Row row) {
        deleteSurplusSpares(row);
        Storage files = storage.directory(row.directory().name());
        try {
            long bytes = files.status(LogFiles.INDEX_FILE) == null ? 0 : SurvivingLog.bytesIn(files);
            return new LogAccount(bytes, bytes, bytes);
        } catch (IOException unreadable) {
            return LogAccount.NONE; // The check of the files starts this replica.
        }
    }

    /** Returns the size of the log and the snapshots, or 0 if they are unreadable. */
    long bytesOf(ReplicaDirectory directory) {
        Storage files = storage.directory(directory.name());
        try {
            long bytes = SurvivingLog.bytesIn(files);
            for (String name : files.list()) {
                FileStatus status = name.startsWith("snapshot-") ? files.status(name) : null;
                bytes += status == null ? 0 : status.bytes();
            }
            return bytes;
        } catch (IOException unreadable) {
            return 0; // The start reports it.
        }
    }

    /** Spare files give way in a shortage, but only while their log is open. */
    void deleteSurplusSpares(DormantTable.Row row) {
        try {
            SurvivingLog.deleteSurplusSpares(storage.directory(row.directory().name()));
        } catch (IOException ignored) {
            // The replica's next start adopts the files again.
        }
    }

    /** Reads the log and the snapshots of a closed replica. Returns whether they are intact, and fit the row. */
    public boolean matches(DormantTable.Row row) {
        Storage files = storage.directory(row.directory().name());
        Claim claim = row.claim();
        try {
            InspectedJournal log = InspectedJournal.of(files, () -> 0, new InspectedJournal.Listener() {});
            InspectedJournal.Summary summary = log.summary();
            return log.verdict() == InspectedJournal.Verdict.SOUND
                    && summary != null
                    && summary.state().self().incarnation().equals(claim.incarnation())
                    && summary.state().promised().equals(claim.ballot())
                    && summary.state().knownChosen() == claim.knownChosen()
                    && summary.highestSlot() <= claim.knownChosen()
                    && InspectedSnapshot.of(files).stream()
                            .noneMatch(each -> each.state() == InspectedSnapshot.State.DAMAGED);
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** Returns why the identity cannot be read, or null if it can. */
    @Nullable
    IOException failureOf(ReplicaDirectory directory) {
        try {
            var _ = journals.sharing().register(storage.directory(directory.name()));
            return null;
        } catch (IOException unreadable) {
            return unreadable;
        }
    }

    /** Draws the incarnation for {@link #format}. Never waits for the disk. */
    Incarnation drawIncarnation(int group, int hashSlotGroups, RandomGenerator random, boolean isWitness) {
        return journals.sharing()
                .drawIncarnation(new GroupName(cluster, group, hashSlotGroups).toClusterId(), random, isWitness);
    }

    /**
     * Creates an empty replica.
     *
     * @param incarnation new random bits. A directory with the identity of a deleted one would vote without its
     *     promises
     */
    void format(ReplicaDirectory directory, int hashSlotGroups, Incarnation incarnation) throws IOException {
        String temporary = directory.name() + NEW_SUFFIX;
        if (read(directory) == null) {
            storage.delete(temporary);
            ClusterId name = new GroupName(cluster, directory.group(), hashSlotGroups).toClusterId();
            SegmentedJournal.format(storage.directory(temporary), name, self, incarnation);
        }
        publish(temporary, directory);
    }

    /** Stores the reservations of new replicas with one force. */
    void reserve(List<Reservation> reservations) throws IOException {
        for (Reservation reservation : reservations) {
            storage.createReserved(reservation.name());
        }
        storage.mark();
        storage.force();
    }

    /** Gives a complete directory the name of a replica. */
    void publish(String temporary, ReplicaDirectory directory) throws IOException {
        if (read(directory) == null) {
            storage.delete(directory.name());
            storage.mark();
            storage.rename(temporary, directory.name());
        }
        storage.force();
    }

    /** Stores the founding in a directory that it names. After a split, the log begins after the origin's slot. */
    void adopt(ReplicaDirectory directory, Founding founding, Lineage.@Nullable Origin origin) throws IOException {
        if (origin != null) {
            inheritHolds(directory, origin);
        }
        var log = new NodeStart(
                storage.directory(directory.name()), directory.requireOwner().cluster(), self);
        log.adopt(founding, origin == null ? 0 : origin.slot());
    }

    /** A replica without a fork gets the holds too. It retains the log that follows the state that it fetches. */
    private void inheritHolds(ReplicaDirectory child, Lineage.Origin origin) throws IOException {
        for (String name : storage.list()) {
            if (ReplicaDirectory.named(name)
                    .filter(found -> found.group() == origin.parent())
                    .isPresent()) {
                InheritedHolds.copy(storage.directory(name), storage.directory(child.name()), origin.slot() + 1);
            }
        }
    }

    /** Stores the parent's state in a directory that has not joined its group. */
    void writeFork(ReplicaDirectory directory, Fork fork, Founding founding) throws IOException {
        fork.content().writeTo(founding, storage.directory(directory.name()), storage.storesIn(directory.name()));
    }

    SplitAttempts splitAttemptsOf(ReplicaDirectory parent) {
        return new SplitAttempts(storage.directory(parent.name()));
    }

    /** Marks a directory that the founding does not name. It gets a vote only by a membership change. */
    void renounceVote(ReplicaDirectory directory) throws IOException {
        SegmentedJournal.renounceVote(
                storage.directory(directory.name()), directory.requireOwner().cluster(), self);
    }

    void delete(ReplicaDirectory directory) throws IOException {
        String deleted = directory.name() + DELETED_SUFFIX;
        if (exists(directory.name())) {
            storage.delete(deleted);
            renameUnused(directory, deleted);
        }
        storage.force();
        storage.discard(deleted);
    }

    /** Ends a replica, and keeps its files. Returns their new name. */
    String keep(ReplicaDirectory directory) throws IOException {
        List<String> names = storage.list();
        String kept = directory.name() + KEPT_SUFFIX;
        if (names.contains(directory.name())) {
            for (int copy = 2; names.contains(kept); copy++) { // An old placement can assign a name twice.
                kept = directory.name() + "." + copy + KEPT_SUFFIX;
            }
            renameUnused(directory, kept);
        }
        storage.force();
        return kept;
    }

    private void renameUnused(ReplicaDirectory directory, String name) throws IOException {
        journals.release(storage.directory(directory.name()));
        storage.rename(directory.name(), name);
    }

    private boolean exists(String name) throws IOException {
        return storage.list().contains(name);
    }

    String describe(ReplicaDirectory directory) {
        return storage.directory(directory.name()).toString();
    }
}
