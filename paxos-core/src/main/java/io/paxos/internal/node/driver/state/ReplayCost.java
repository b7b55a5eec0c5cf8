// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

/**
 * Compares the time that a restart would spend on the log with the time of a snapshot. It decides when an
 * <em>early</em> snapshot is worthwhile. All durations come from the driver's clock.
 *
 * <p>A host needs no further limit for its groups. Each early snapshot follows {@link #REPLAY_MILLIS_MIN} of work on an
 * apply thread, so their rate depends on the number of threads, and not on the number of groups.
 */
final class ReplayCost {
    /** A shorter replay adds little to the start of a process. */
    static final long REPLAY_MILLIS_MIN = 250;
    /** The same at an orderly close, where a snapshot delays no command. */
    static final long REPLAY_MILLIS_MIN_AT_CLOSE = 100;
    /** A slower snapshot would delay a close too much. */
    static final long SNAPSHOT_MILLIS_MAX_AT_CLOSE = 1_000;
    /** The replay must take this many times as long as a snapshot. */
    private static final int GAIN_MIN = 4;
    /** The pause after a snapshot, as a multiple of its duration. So early snapshots take under 5 % of the time. */
    private static final int PAUSE_FACTOR = 20;
    /** The assumed speed of a snapshot, until this process has measured one. */
    private static final long BYTES_PER_MILLI = 50_000;
    /** The time to read, decode and apply a trivial command in a new process, which the compiler has not optimized. */
    private static final long COMMAND_MICROS = 2;
    /** A longer call is taken for a pause of the process, which a replay does not repeat. */
    private static final long COMMAND_MILLIS_MAX = 20;
    /** Each snapshot ends a file of events. After this many files, the replay may grow by another minimum. */
    private static final int EVENT_FILES_PER_STEP = 64;

    private final long slotMicros;

    /** The replay of the slots that no snapshot includes, not even the one in progress. */
    private long replayMicros;
    /** The replay that the snapshot in progress saves. */
    private long savedMicros;

    private long snapshotMillis;
    private long pauseEndMillis = Long.MIN_VALUE;
    /** After a failed snapshot, the replay must reach this duration. It doubles with each attempt. */
    private long retryMicros;

    private long capturedSlot;
    private long beganMillis;
    private boolean hasEvents;
    private int eventFiles;

    /** @param slotMicros see {@link SnapshotOptions#replaySlotMicros} */
    ReplayCost(long slotMicros) {
        this.slotMicros = slotMicros;
    }

    void onApplied(long lastSlot, long slots, long nowMillis) {
        replayMicros += slots * slotMicros;
        if (lastSlot <= capturedSlot) {
            beganMillis = nowMillis; // The wait for earlier slots is no part of a snapshot's duration.
        }
    }

    /** Counts the time that the state machine has needed for these commands. */
    void onExecuted(long commands, long millis) {
        if (slotMicros > 0) {
            replayMicros += commands * COMMAND_MICROS + 1_000 * Math.min(millis, commands * COMMAND_MILLIS_MAX);
        }
    }

    /** Counts a replay after a failed command. A series of short replays thus makes a snapshot due. */
    void onRepeated(long millis) {
        if (slotMicros > 0) {
            replayMicros += 1_000 * millis;
        }
    }

    void onEvents() {
        hasEvents = true;
    }

    /** Records that a snapshot of this size has replaced the state. */
    void onRestored(long bytes) {
        replayMicros = 0;
        savedMicros = 0;
        snapshotMillis = Math.max(snapshotMillis, bytes / BYTES_PER_MILLI);
    }

    /** @param slot the last slot that the snapshot will include */
    void onBegun(long slot, boolean isEarly, long nowMillis) {
        capturedSlot = slot;
        beganMillis = nowMillis;
        savedMicros = replayMicros;
        replayMicros = 0;
        eventFiles = isEarly ? eventFiles + (hasEvents ? 1 : 0) : 0;
        hasEvents = false;
    }

    void onSaved(long nowMillis) {
        snapshotMillis = nowMillis - beganMillis;
        pauseEndMillis = nowMillis + PAUSE_FACTOR * snapshotMillis;
        savedMicros = 0;
        retryMicros = 0;
    }

    void onNotSaved(long nowMillis) {
        pauseEndMillis = nowMillis + PAUSE_FACTOR * (nowMillis - beganMillis);
        replayMicros += savedMicros;
        retryMicros = 2 * savedMicros;
        savedMicros = 0;
    }

    boolean isSnapshotDue(long nowMillis) {
        long millisMin = REPLAY_MILLIS_MIN * (1 + eventFiles / EVENT_FILES_PER_STEP);
        return nowMillis >= pauseEndMillis && reaches(replayMicros, Math.max(millisMin, GAIN_MIN * snapshotMillis));
    }

    /** The replay that a snapshot in progress saves counts too, because the close would cancel that snapshot. */
    boolean isSnapshotDueAtClose() {
        return snapshotMillis <= SNAPSHOT_MILLIS_MAX_AT_CLOSE
                && reaches(replayMicros + savedMicros, Math.max(REPLAY_MILLIS_MIN_AT_CLOSE, snapshotMillis / 2));
    }

    private boolean reaches(long micros, long millisMin) {
        return micros >= Math.max(retryMicros, 1_000 * millisMin);
    }
}
