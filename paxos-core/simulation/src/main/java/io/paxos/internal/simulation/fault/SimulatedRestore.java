// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.node.backup.BackupWriter;
import io.paxos.internal.node.backup.RestoreWriter;
import io.paxos.internal.node.backup.RestoredSlots;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * An operator's restore from one {@link Survivor}, with the production code. A power loss may interrupt the first
 * attempt. Sometimes the new cluster is lost before its first start, and its directory is restored in turn.
 */
public final class SimulatedRestore {

    static final ClusterId NAME = new ClusterId("restored");
    static final NodeId VOTER = new NodeId(1);

    private static final ClusterId INTERIM_NAME = new ClusterId("interim");
    private static final String BACKUP_FILE = "backup";
    private static final long EPOCH_MICROS = 1_800_000_000_000_000L;
    private static final int WRONG_CLOCK_ONE_IN = 8;
    private static final int SECOND_RESTORE_ONE_IN = 4;
    private static final int POWER_LOSS_ONE_IN = 4;

    /** Upper bound of the disk call at which the power fails. A restore makes more calls than this. */
    private static final int POWER_LOSS_CALL_MAX = 16;

    final Survivor survivor;
    private final boolean fromBackup;
    private final SplittableRandom random;
    private ClusterId newName = NAME;
    private NodeId voter = VOTER;
    private @Nullable GroupRange range;

    public SimulatedRestore(Survivor survivor, boolean fromBackup, SplittableRandom random) {
        this.survivor = survivor;
        this.fromBackup = fromBackup;
        this.random = random;
    }

    /** Makes this the restore of a group, which keeps its name. It gets the range, unless that is null. */
    public SimulatedRestore asGroup(ClusterId group, NodeId host, @Nullable GroupRange ofPlacement) {
        range = ofPlacement;
        newName = group;
        voter = host;
        return this;
    }

    /** Returns the slot up to which the source certainly holds the old cluster's state. */
    public long certainSlotMin() {
        if (survivor.isDamaged()) {
            return 0;
        }
        return Math.max(survivor.snapshotSlot(), survivor.knownChosen());
    }

    /** Fills an empty disk. */
    public RestoredSlots writeTo(SimulatedDisk target) throws IOException {
        SimulatedDisk source = newDisk("source");
        source.rollBack(survivor.files());
        source.placeNextTo(survivor.hostLog());
        if (!fromBackup) {
            return restoreOnceOrTwice(source, target);
        }
        Founding founding = SurvivingLog.ownerOf(source).founding();
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        new BackupWriter(source, warning -> {}, 0, true).writeToStream(backup);
        source.rollBack(Map.of(BACKUP_FILE, backup.toByteArray()));
        RestoredSlots slots = restoreOnceOrTwice(source, target);
        if (founding == null || founding.membership().voters().size() > 1) {
            return slots;
        }
        // The backup of an only voter holds its last votes. The old cluster may have lost them after the copy.
        long certain = Math.min(slots.certain(), Math.max(survivor.snapshotSlot(), survivor.knownChosen()));
        return new RestoredSlots(certain, slots.current(), slots.last(), slots.firstNew());
    }

    private RestoredSlots restoreOnceOrTwice(SimulatedDisk source, SimulatedDisk target) throws IOException {
        if (random.nextInt(SECOND_RESTORE_ONE_IN) > 0) {
            return restoreWithFaults(source, target, newName);
        }
        SimulatedDisk interim = newDisk("interim");
        RestoredSlots first = restoreWithFaults(source, interim, INTERIM_NAME);
        long firstNew = writer(target, newName)
                .restoreDirectory(interim, storesOf(interim))
                .firstNew();
        return new RestoredSlots(first.certain(), first.current(), first.last(), firstNew, first.afterGaps());
    }

    private RestoredSlots restoreWithFaults(SimulatedDisk source, SimulatedDisk target, ClusterId name)
            throws IOException {
        if (random.nextInt(POWER_LOSS_ONE_IN) == 0) {
            target.losePowerAtCall(random.nextInt(1, POWER_LOSS_CALL_MAX + 1));
            try {
                return restore(source, target, name);
            } catch (IOException failed) {
                if (!target.isPowerCut()) {
                    throw failed;
                }
            }
        }
        return restore(source, target, name);
    }

    /** Cuts the power afterwards, because the result must be durable when the restore returns. */
    private RestoredSlots restore(SimulatedDisk source, SimulatedDisk target, ClusterId name) throws IOException {
        try {
            if (!fromBackup) {
                return writer(target, name).restoreDirectory(source, storesOf(source));
            }
            try (SnapshotSource backup = SnapshotSource.open(source, BACKUP_FILE)) {
                return writer(target, name).restoreBackup(backup);
            }
        } finally {
            target.powerLoss();
        }
    }

    private static @Nullable DirectoryTree storesOf(SimulatedDisk disk) {
        return disk.stores().hasStore() ? disk.stores() : null;
    }

    private RestoreWriter writer(SimulatedDisk target, ClusterId name) {
        long epochMicros = random.nextInt(WRONG_CLOCK_ONE_IN) == 0 ? 0 : EPOCH_MICROS + random.nextInt(1 << 30);
        var writer = new RestoreWriter(target, name, voter, new Random(random.nextLong()), epochMicros, warning -> {});
        if (GroupName.parse(name).isPresent()) {
            writer.restoreAsGroup(source -> {});
            Optional.ofNullable(range).ifPresent(writer::restrictTo);
        }
        return writer;
    }

    private SimulatedDisk newDisk(String name) {
        return new SimulatedDisk(name, random.split());
    }

    @Override
    public String toString() {
        return "the restore from " + (fromBackup ? "a backup" : "the directory") + " of " + survivor.node() + " at "
                + survivor.atMicros() / 1_000 + " ms";
    }
}
