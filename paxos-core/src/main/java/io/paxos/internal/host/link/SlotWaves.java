// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import io.paxos.internal.node.work.CommandGate;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.internal.node.work.ReportInbox;
import io.paxos.internal.protocol.SlotPace;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Lets the busy leaders of a host open their slots together, in <em>waves</em>. Without waves, a group opens its next
 * slot as soon as the last is chosen. Its callers then form two halves that take turns, and each slot is half full.
 * <pre>
 *   off ── several leaders have a backlog ──▶ pause ── its time has passed ──▶ wave
 *    ▲                                         │ ▲                              │
 *    └── few commands wait, several times ─────┘ └── most slots are chosen, ────┘
 *                                                    or the time is up
 * </pre>
 * A pause is as long as the wave before it, so that the answered callers can join the next wave. It lasts at most
 * 50 ms. Waves only delay commands before they enter a core, so safety never depends on them. Thread-safe.
 */
public final class SlotWaves {
    private static final long WAVE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    /** The pause if there is no finished wave whose length it could take. */
    private static final long SHORT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Commands beyond this size do not wait. */
    static final long HELD_BYTES_MAX = SlotPace.SMALL_BATCH_BYTES;

    static final int THIN_WAVES_MAX = 4;

    /** The clock of a real or a simulated process. */
    public interface Alarms {
        long nowNanos();

        /** Runs the action once, and never within this call. Must neither block nor throw. */
        void runAfter(long nanos, Runnable action);
    }

    /**
     * The load that justifies waves. Waves begin when this many leaders are {@link SlotPace#BACKLOGGED}. A wave is
     * <em>thin</em> if it has fewer leaders, fewer commands, or under 1.5 commands per slot.
     *
     * @param retryMillis after an attempt in which all waves were thin, no other begins for this long
     */
    public record WaveThresholds(int leaders, int commands, long retryMillis) {}

    private final WaveThresholds thresholds;
    private final Alarms alarms;
    private final Runnable beginWave = this::beginWave;

    /** While this is false, no gate holds a command. */
    private volatile boolean isOn;

    // Guarded by this object.
    private final List<WaveGate> waiting = new ArrayList<>();
    private int backlogs;
    private int thinWaves;
    private long retryAtNanos;
    private long wave;
    private long beganNanos;
    private boolean hasChosenSlot;

    /** The wave ends when this many more of its slots are chosen. It is 0 outside a wave. */
    private int missingSlots;

    public SlotWaves(WaveThresholds thresholds, Alarms alarms) {
        this.thresholds = thresholds;
        this.alarms = alarms;
        this.retryAtNanos = alarms.nowNanos();
    }

    /** Returns the gate for one start of a replica. */
    public CommandGate newGate() {
        return new WaveGate();
    }

    private void turnOnIfBusy() {
        if (!isOn && backlogs >= thresholds.leaders() && alarms.nowNanos() - retryAtNanos >= 0) {
            isOn = true;
            thinWaves = 0;
            retryAtNanos = alarms.nowNanos() + TimeUnit.MILLISECONDS.toNanos(thresholds.retryMillis());
            pause(SHORT_PAUSE_NANOS);
        }
    }

    private void pause(long nanos) {
        missingSlots = 0;
        alarms.runAfter(nanos, beginWave);
    }

    private synchronized void beginWave() {
        long current = ++wave;
        hasChosenSlot = false;
        beganNanos = alarms.nowNanos();
        int commands = 0;
        int slots = 0;
        for (WaveGate gate : waiting) {
            commands += gate.heldCommands;
            slots += gate.joinWave() ? 1 : 0;
        }
        if (waiting.size() < thresholds.leaders()
                || commands < thresholds.commands()
                || 2 * commands < 3 * waiting.size()) {
            thinWaves++;
        } else {
            thinWaves = 0;
            retryAtNanos = beganNanos;
        }
        waiting.clear();
        if (thinWaves >= THIN_WAVES_MAX) {
            isOn = false;
        } else if (slots == 0) {
            pause(SHORT_PAUSE_NANOS);
        } else {
            missingSlots = Math.max(1, 3 * slots / 4);
            alarms.runAfter(WAVE_NANOS_MAX, () -> onTimeout(current));
        }
    }

    private boolean isRunning(long someWave) {
        return someWave == wave && missingSlots > 0;
    }

    private synchronized void onTimeout(long ofWave) {
        if (isRunning(ofWave)) {
            pause(SHORT_PAUSE_NANOS);
        }
    }

    /** A wave lasts at most three times as long as its first slot, so that slow groups do not set the pace. */
    private void onChosen(long ofWave) {
        if (!isRunning(ofWave)) {
            return;
        }
        long nanos = alarms.nowNanos() - beganNanos;
        if (--missingSlots == 0) {
            pause(Math.min(PAUSE_NANOS_MAX, nanos));
        } else if (!hasChosenSlot) {
            hasChosenSlot = true;
            alarms.runAfter(2 * nanos, () -> onTimeout(ofWave));
        }
    }

    /** Holds the commands of one replica until the next wave. */
    private final class WaveGate implements CommandGate {
        private volatile SlotPace pace = SlotPace.FREE;

        /** Whether the core has the commands of {@link #unfinishedWave}. Only the thread that runs it uses this. */
        private boolean isProposing;

        // Guarded by the waves.
        private List<DriverInput> held = List.of();
        private int heldCommands;
        private long heldBytes;
        private ReportInbox inbox = input -> {};
        private long unfinishedWave;
        private boolean hasEnded;

        @Override
        public boolean tryHold(DriverInput input, int commands, long bytes, ReportInbox target) {
            if (!isOn) {
                return false;
            }
            synchronized (SlotWaves.this) {
                if (!isOn || pace == SlotPace.FREE || heldBytes + bytes > HELD_BYTES_MAX) {
                    releaseEarly();
                    return false;
                }
                if (held.isEmpty()) {
                    held = new ArrayList<>();
                    inbox = target;
                    waiting.add(this);
                }
                held.add(input);
                heldCommands += commands;
                heldBytes += bytes;
                return true;
            }
        }

        /** Returns whether the wave counts this slot. A group that has missed a wave may be dead. */
        boolean joinWave() {
            boolean isPunctual = unfinishedWave == 0;
            if (isPunctual) {
                unfinishedWave = wave;
                held.add(driver -> isProposing = true);
            }
            release();
            return isPunctual;
        }

        private void releaseEarly() {
            if (!held.isEmpty()) {
                waiting.remove(this);
                release();
            }
        }

        /** Passes all commands as one input, so that one iteration takes them. */
        private void release() {
            List<DriverInput> inputs = held;
            held = List.of();
            heldCommands = 0;
            heldBytes = 0;
            inbox.put(driver -> inputs.forEach(input -> input.applyTo(driver)));
        }

        @Override
        public void afterIteration(SlotPace next) {
            // With forwarded commands, the next slot opens in the iteration in which the last one is chosen.
            boolean isChosen = next == SlotPace.IDLE || (pace == SlotPace.BACKLOGGED && next == SlotPace.OPEN);
            if (next != pace) {
                setPace(next);
            }
            if (isProposing && (isChosen || next == SlotPace.FREE)) {
                isProposing = false;
                synchronized (SlotWaves.this) {
                    onChosen(unfinishedWave);
                    unfinishedWave = 0;
                }
            }
        }

        private void setPace(SlotPace next) {
            synchronized (SlotWaves.this) {
                backlogs -= pace == SlotPace.BACKLOGGED ? 1 : 0;
                pace = hasEnded ? SlotPace.FREE : next;
                backlogs += pace == SlotPace.BACKLOGGED ? 1 : 0;
                if (pace != SlotPace.FREE) {
                    turnOnIfBusy();
                } else if (!hasEnded) {
                    releaseEarly();
                }
            }
        }

        @Override
        public void onEnded() {
            synchronized (SlotWaves.this) {
                hasEnded = true;
                setPace(SlotPace.FREE);
            }
        }
    }
}
