// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.storage.Storage;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A directory whose name holds the incarnation of a replica that has never started. A host stores thousands of
 * them with one force, and reports them like formatted directories.
 *
 * <p>One rename turns the reservation into the replica's directory, before the first start. So no reservation remains
 * from which a lost directory could be created again, and then vote without its promises.
 *
 * @param hashSlotGroups part of the {@link GroupName}
 */
public record Reservation(int group, long assignment, int hashSlotGroups, Incarnation incarnation) {
    public static final String SUFFIX = ".reserved";

    /** An empty file in the directory, because some tools do not copy empty directories. */
    public static final String FILE = "reserved";

    private static final Pattern NAME =
            Pattern.compile("([1-9]\\d{0,6})-([1-9]\\d{0,17})-(0|[1-9]\\d{0,4})-(?!0{16})([0-9a-f]{16})\\" + SUFFIX);

    /** Returns empty if the name is not that of a reservation. */
    public static Optional<Reservation> named(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches()
                ? Optional.of(new Reservation(
                        Integer.parseInt(parts.group(1)),
                        Long.parseLong(parts.group(2)),
                        Integer.parseInt(parts.group(3)),
                        new Incarnation(HexFormat.fromHexDigitsToLong(parts.group(4)))))
                : Optional.empty();
    }

    public String name() {
        return replicaName() + "-" + hashSlotGroups + "-" + incarnation + SUFFIX;
    }

    /** Returns the name that the directory gets before the replica's first start. */
    public String replicaName() {
        return ReplicaDirectory.of(group, assignment).name();
    }

    /**
     * Formats the directory, and durably gives it the replica's name. Keeps the files of an interrupted attempt.
     *
     * @throws IOException also if a directory with files has that name
     */
    public void redeem(HostStorage storage, ClusterId cluster, NodeId self) throws IOException {
        Storage target = storage.directory(replicaName());
        checkIo(target.list().isEmpty(), target + " exists already");
        Storage files = storage.directory(name());
        if (!SegmentedJournal.isFormatted(files)) {
            SegmentedJournal.format(files, nameIn(cluster), self, incarnation);
        }
        if (files.status(FILE) != null) {
            files.delete(FILE);
        }
        storage.delete(replicaName());
        storage.rename(name(), replicaName());
        storage.force();
    }

    /** Describes the reservation as the formatted directory that it stands for. */
    ReplicaDirectory toDirectory(ClusterId cluster, NodeId self) {
        var nothing = new InspectedJournal.SecondPlace(0, Ballot.NONE, 0);
        var member = new MemberId(self, incarnation);
        var owner = new InspectedJournal.Owner(nameIn(cluster), member, 0, null, false, false, 0, 1, nothing);
        return new ReplicaDirectory(group, assignment, owner, "", 0, this);
    }

    ClusterId nameIn(ClusterId cluster) {
        return new GroupName(cluster, group, hashSlotGroups).toClusterId();
    }
}
