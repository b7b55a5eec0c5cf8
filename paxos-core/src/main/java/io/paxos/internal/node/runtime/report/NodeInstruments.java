// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.node.runtime.ApplyWorker;
import io.paxos.internal.node.runtime.report.TimingObservers.Measurement;
import io.paxos.internal.node.work.VolumeShare;
import java.util.concurrent.atomic.AtomicLong;

/** Holds the clock, counters and timers that the threads of one node share. Thread-safe. */
public final class NodeInstruments {

    private final NodeClock clock;
    private final TaskHealth tasks;
    private final TimingObservers observers;
    private final FlightEvents events;
    private final StallDetector stalls;
    private final CommandMeter commands;
    private final ProtocolMeter protocol;
    private final VolumeShare.Usage volume;
    private final AtomicLong appliedCommands = new AtomicLong();
    private final AtomicLong lastCommandSlot = new AtomicLong();
    private volatile long snapshotStoredAtMillis;

    /** @param tickMillis the interval at which the core publishes its status */
    public NodeInstruments(String node, NodeClock clock, long tickMillis, VolumeShare.Usage volume) {
        this.volume = volume;
        this.clock = clock;
        this.tasks = new TaskHealth(clock::nowNanos);
        this.observers = new TimingObservers(node, tasks);
        this.events = new FlightEvents(node);
        this.stalls = new StallDetector(node, clock, events, tickMillis);
        this.commands = new CommandMeter(clock, observers);
        this.protocol = new ProtocolMeter(observers, events);
    }

    public NodeClock clock() {
        return clock;
    }

    public FlightEvents events() {
        return events;
    }

    public StallDetector stalls() {
        return stalls;
    }

    public TaskHealth tasks() {
        return tasks;
    }

    public TimingObservers observers() {
        return observers;
    }

    public CommandMeter commands() {
        return commands;
    }

    public ProtocolMeter protocol() {
        return protocol;
    }

    /** Returns the logs with which the node shares its volume. Their clock is {@link System#nanoTime}. */
    public VolumeShare.Usage volume() {
        return volume;
    }

    public StallReport stallReport() {
        return stalls.report();
    }

    /** Returns whether the core hangs, in which case its last status is outdated. */
    public boolean isCoreStalled() {
        return stalls.isCoreStalled();
    }

    public long uptimeNanos() {
        return clock.nowNanos();
    }

    /** Counts and times newly applied commands. The caller must hold the lock of the {@link ApplyWorker}. */
    public void onApplied(long startNanos, long commandsSinceStart, long commandSlot) {
        long count = commandsSinceStart - appliedCommands.getPlain();
        appliedCommands.setRelease(commandsSinceStart);
        lastCommandSlot.setRelease(commandSlot);
        if (observers.isActive()) {
            observers.report(Measurement.APPLIED, clock.nowNanos() - startNanos, count);
        }
    }

    public long appliedCommands() {
        return appliedCommands.get();
    }

    public long lastCommandSlot() {
        return lastCommandSlot.get();
    }

    /** Records that the node has written or received a snapshot. */
    public void onSnapshotStored() {
        snapshotStoredAtMillis = clock.nowMillis();
    }

    /** Records when an earlier process stored the newest snapshot. Call it before the node starts. */
    public void onSnapshotFound(long storedEpochMillis) {
        snapshotStoredAtMillis = clock.nowMillis() - Math.max(0, System.currentTimeMillis() - storedEpochMillis);
    }

    /** Returns the age of the newest snapshot. The value has no meaning if there is none. */
    public long snapshotAgeMillis() {
        long storedMillis = snapshotStoredAtMillis;
        return clock.nowMillis() - storedMillis;
    }
}
