// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Holds the commands that the log has deferred, and keeps the order of each <em>ordering key</em>. Not thread-safe.
 *
 * <pre>
 *   key flows ── a command is deferred ──▶ key is held ── all results have arrived, and a pause is over ──▶ key flows
 * </pre>
 *
 * <p>Each command names the last one of its key that is in flight. The log defers a command whose predecessor it has
 * deferred. So the key's commands in flight all return, while this class holds its new ones.
 */
final class DeferredCommands {

    /** Maximum pause before a repetition. It must be well below the time for which the log reserves the key. */
    private static final long PAUSE_MILLIS_MAX = 50;

    /** The pause is this fraction of the wait so far, so that it adds little to a short wait. */
    private static final int PAUSE_DIVISOR = 4;

    private static final Comparator<PendingCommand> IN_ORDER = Comparator.comparingLong(each -> each.submissionNumber);

    private record HeldKey(long dueMillis, TreeSet<PendingCommand> commands) {}

    /** By ordering key, the last sequence number. Entries below the window mean nothing, but stay. */
    private final Map<Integer, Long> lastSequences = new LinkedHashMap<>();

    private final TreeMap<Integer, HeldKey> heldKeys = new TreeMap<>();
    private boolean isOffered;

    /** The log of the current session accepts predecessors. */
    void onOffered() {
        isOffered = true;
    }

    /** The held commands stay, for the next session. */
    void onSessionEnded() {
        isOffered = false;
        lastSequences.clear();
    }

    /**
     * Records the command as the window's next one, and returns its
     * {@link io.paxos.internal.model.Command#predecessor}.
     */
    long link(PendingCommand command, SequenceWindow window) {
        if (!isOffered || command.orderingKey == PendingCommand.NO_ORDERING_KEY) {
            return 0;
        }
        Long last = lastSequences.put(command.orderingKey, window.next());
        return last == null || last < window.first() ? SessionOpener.SEQUENCE : last;
    }

    /** Undoes the latest {@link #link}, because another command gets that sequence number. */
    void unlink(PendingCommand command) {
        lastSequences.replace(command.orderingKey, command.numberedCommand().predecessor());
    }

    /** Holds a command whose caller still waits, and with it its key. */
    void onDeferred(PendingCommand command, long nowMillis) {
        command.deferredSinceMillis = Math.min(command.deferredSinceMillis, nowMillis);
        long pauseMillis = Math.min(PAUSE_MILLIS_MAX, (nowMillis - command.deferredSinceMillis) / PAUSE_DIVISOR);
        heldKeys.computeIfAbsent(
                        command.orderingKey, key -> new HeldKey(nowMillis + pauseMillis, new TreeSet<>(IN_ORDER)))
                .commands
                .add(command);
    }

    /** Takes a command that is not in flight, if its key is held. */
    boolean tryHold(PendingCommand command) {
        HeldKey key = heldKeys.isEmpty() ? null : heldKeys.get(command.orderingKey);
        return key != null && key.commands.add(command);
    }

    /** Moves the commands that are due to the front of the queue. */
    void release(ArrayDeque<PendingCommand> queue, SequenceWindow window, long nowMillis) {
        heldKeys.entrySet().removeIf(entry -> {
            HeldKey key = entry.getValue();
            boolean isDue =
                    nowMillis >= key.dueMillis && lastSequences.getOrDefault(entry.getKey(), 0L) < window.first();
            if (isDue) {
                key.commands.descendingSet().forEach(queue::addFirst);
            }
            return isDue;
        });
    }

    /** Returns the held commands. Call {@link #dropCompleted} after completing one. */
    List<PendingCommand> all() {
        return heldKeys.values().stream().flatMap(key -> key.commands.stream()).toList();
    }

    /** Drops the commands that have an outcome. */
    void dropCompleted() {
        heldKeys.values().forEach(key -> key.commands.removeIf(PendingCommand::isCompleted));
        heldKeys.values().removeIf(key -> key.commands.isEmpty());
    }

    boolean isEmpty() {
        return heldKeys.isEmpty();
    }
}
