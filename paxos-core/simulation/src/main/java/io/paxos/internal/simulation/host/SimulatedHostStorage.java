// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.host.agent.HostStorage;
import io.paxos.internal.host.agent.Reservation;
import io.paxos.internal.simulation.world.DirectoryEntries;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.internal.simulation.world.SimulatedTree;
import io.paxos.internal.simulation.world.SimulatedVolume;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The directories of a simulated host's replicas. A power loss undoes the last renames and deletes since a force. */
public final class SimulatedHostStorage implements HostStorage {
    private final String host;
    private final SplittableRandom random;
    private final Consumer<SimulatedDisk> deletionListener;

    private final DirectoryEntries<SimulatedDisk> entries = new DirectoryEntries<>();

    /** Counts the calls of this class towards a power loss. */
    private final SimulatedDisk power;

    private final SimulatedDisk log;
    private final List<SimulatedDisk> armed = new ArrayList<>();
    private final List<SimulatedDisk> otherDirectories = new ArrayList<>();
    private final SimulatedVolume volume = new SimulatedVolume(this::usedBytes);
    private int callsUntilPowerLoss;
    private boolean isMarked;

    /** @param deletionListener sees each replica's directory before it is deleted */
    public SimulatedHostStorage(NodeId host, SplittableRandom random, Consumer<SimulatedDisk> deletionListener) {
        this.host = host.toString();
        this.random = random;
        this.deletionListener = deletionListener;
        this.power = new SimulatedDisk("power of " + host, random.split());
        this.log = new SimulatedDisk("host log of " + host, random.split());
        shareDiskWith(log);
    }

    @Override
    public SimulatedDisk logDirectory() {
        return log;
    }

    /** Puts a directory that is no replica on the same disk. */
    void shareDiskWith(SimulatedDisk directory) {
        otherDirectories.add(directory);
        directory.placeOn(volume);
    }

    private long usedBytes() {
        return Stream.concat(otherDirectories.stream(), entries.current().values().stream())
                .mapToLong(SimulatedDisk::bytesUsed)
                .sum();
    }

    @Override
    public List<String> list() {
        return entries.current().entrySet().stream()
                .filter(entry ->
                        !entry.getValue().list().isEmpty() || entry.getKey().endsWith(Reservation.SUFFIX))
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public SimulatedDisk directory(String name) {
        SimulatedDisk disk = entries.current().get(name);
        if (disk == null) {
            disk = new SimulatedDisk(host + "/" + name, random.split());
            disk.placeOn(volume);
            disk.placeNextTo(log);
            entries.change().put(name, disk);
        }
        arm(disk);
        return disk;
    }

    @Override
    public SimulatedTree storesIn(String name) {
        return directory(name).stores();
    }

    @Override
    public void createReserved(String name) throws IOException {
        power.failIfPowerIsCut();
        directory(name).create(Reservation.FILE).close();
    }

    @Override
    public void rename(String from, String to) throws IOException {
        power.failIfPowerIsCut();
        checkIo(list().contains(from) && !list().contains(to), "cannot rename " + from + " to " + to);
        SimulatedDisk disk = Objects.requireNonNull(entries.change().remove(from));
        entries.current().put(to, disk);
        if (to.endsWith(".deleted")) {
            deletionListener.accept(disk);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        power.failIfPowerIsCut();
        if (entries.current().containsKey(name)) {
            Objects.requireNonNull(entries.change().remove(name)).wipe();
        }
    }

    @Override
    public boolean isMarked() {
        return isMarked;
    }

    @Override
    public void mark() {
        isMarked = true;
    }

    @Override
    public void force() throws IOException {
        power.failIfPowerIsCut();
        entries.force();
    }

    /**
     * Lets the power fail during a later call.
     *
     * @param inDirectory whether the calls of each directory count, instead of the calls of this class
     */
    public void armPowerLoss(int calls, boolean inDirectory) {
        callsUntilPowerLoss = calls;
        if (!inDirectory) {
            arm(power);
            callsUntilPowerLoss = 0;
        }
    }

    private void arm(SimulatedDisk disk) {
        if (callsUntilPowerLoss > 0 && !armed.contains(disk)) {
            disk.losePowerAtCall(callsUntilPowerLoss);
            armed.add(disk);
        }
    }

    /** Returns whether the power has failed since {@link #armPowerLoss}. */
    public boolean disarm() {
        boolean hasFailed = armed.stream().anyMatch(SimulatedDisk::isPowerCut);
        armed.forEach(disk -> disk.losePowerAtCall(0));
        armed.clear();
        callsUntilPowerLoss = 0;
        return hasFailed;
    }

    public void crash(boolean powerLost) {
        if (powerLost) {
            entries.keepAnyVersion(random);
        }
        allDirectories().forEach(powerLost ? SimulatedDisk::powerLoss : SimulatedDisk::kill);
    }

    void wipe() {
        allDirectories().forEach(SimulatedDisk::wipe);
        entries.keepOnly(new TreeMap<>());
        isMarked = false;
    }

    /** Ends the planned failures of all directories. */
    void repair() {
        allDirectories().forEach(SimulatedDisk::forgetFailures);
    }

    private Stream<SimulatedDisk> allDirectories() {
        return Stream.concat(entries.current().values().stream(), Stream.of(log));
    }

    /** So few that replicas close the files of each other. */
    @Override
    public int openFilesMax() {
        return 2;
    }
}
