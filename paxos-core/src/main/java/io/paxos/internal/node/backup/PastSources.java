// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.journal.SlotTimes.Mark;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.node.backup.PastSource.Span;
import io.paxos.internal.snapshot.SnapshotSource.LogTarget;
import io.paxos.model.ClusterId;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The sources of one cluster, and their <em>reach</em>: the slots whose state they can restore. A slot is in the reach
 * if some source has a saved state up to that slot, and the sources together have all slots between the two.
 */
public final class PastSources {
    /** A saved state, from which a restore can start. */
    record Start(PastSource source, long slot) {}

    private final List<PastSource> sources;
    private final IdentityHashMap<PastSource, NavigableMap<Long, Mark>> firstMarks = new IdentityHashMap<>();

    /** Oldest first. */
    private final List<Start> starts;

    /** Ascending. The sources lack the slot after each span. */
    private final List<Span> reach = new ArrayList<>();

    /** @throws IOException unless all sources belong to one cluster with one log */
    public PastSources(List<PastSource> sources) throws IOException {
        checkArgument(!sources.isEmpty(), "name at least one backup, or the directory of a node");
        this.sources = List.copyOf(sources);
        for (PastSource source : sources) {
            requireSameLog(sources.getFirst(), source);
        }
        this.starts = sources.stream()
                .flatMap(source -> source.stateSlots().stream().map(slot -> new Start(source, slot)))
                .sorted(Comparator.comparingLong(Start::slot))
                .toList();
        for (Start start : starts) {
            boolean continues = !reach.isEmpty() && reach.getLast().contains(start.slot());
            long first = continues ? reach.removeLast().first() : start.slot();
            reach.add(new Span(first, endOfLogAfter(start.slot())));
        }
    }

    private static void requireSameLog(PastSource first, PastSource other) throws IOException {
        ClusterId cluster = other.cluster();
        checkIo(
                cluster == null || GroupName.parse(cluster).isEmpty(),
                other + " belongs to a group. Only a cluster with one log can return to a slot or a time");
        checkIo(
                first.founding().equals(other.founding()),
                first + " and " + other + " belong to different clusters: " + nameOf(first) + " and " + nameOf(other)
                        + ". A restored or recreated cluster has a new log; name sources of one log");
    }

    private static String nameOf(PastSource source) {
        return "'" + Objects.toString(source.cluster(), "unnamed") + "' (" + source.founding() + ")";
    }

    static void requireStateMachine(boolean isPlainLog, Object source) throws IOException {
        checkIo(
                !isPlainLog,
                source + " holds a log without a state machine, which has no past state. Read its entries, or restore"
                        + " this source alone, without a slot or a time");
    }

    /** Returns the last of the consecutive slots after this one that the sources have, or else the slot itself. */
    long endOfLogAfter(long slot) {
        long end = slot;
        for (Part part = partFrom(end + 1); part != null; part = partFrom(end + 1)) {
            end = part.last();
        }
        return end;
    }

    private record Part(PastSource source, long last) {}

    /** Prefers the longest part, because each read of a backup passes over its whole state. */
    private @Nullable Part partFrom(long slot) {
        return sources.stream()
                .flatMap(source -> source.log().stream()
                        .filter(span -> span.contains(slot))
                        .map(span -> new Part(source, span.last())))
                .max(Comparator.comparingLong(Part::last))
                .orElse(null);
    }

    /** Passes on slots that the sources have. */
    void copyLog(Span slots, LogTarget target, BackupObserver observer) throws IOException {
        long next = slots.first();
        while (next <= slots.last()) {
            Part part = Objects.requireNonNull(partFrom(next), "the sources lack a slot");
            long last = Math.min(part.last(), slots.last());
            part.source().copyLog(new Span(next, last), target, observer);
            next = last + 1;
        }
    }

    /** Returns the saved states that lead to the state of this slot, newest first. */
    List<Start> startsFor(long slot) {
        return starts.reversed().stream()
                .filter(start -> start.slot() <= slot && endOfLogAfter(start.slot()) >= slot)
                .toList();
    }

    /** Returns the first slot of the newest part of the reach. */
    public long firstSlot() {
        return reach.getLast().first();
    }

    public long lastSlot() {
        return sources.stream().mapToLong(PastSource::lastSlot).max().orElseThrow();
    }

    /** Returns an upper bound of the size of all logs. */
    long logBytes() {
        return sources.stream().mapToLong(PastSource::logBytes).sum();
    }

    long highestSlot() {
        return sources.stream().mapToLong(PastSource::highestSlot).max().orElseThrow();
    }

    /** Returns null if no source names the cluster. */
    @Nullable
    ClusterId cluster() {
        for (PastSource source : sources) {
            if (source.cluster() != null) {
                return source.cluster();
            }
        }
        return null;
    }

    // ---- times ----------------------------------------------------------------------------------------------

    /** Returns the earliest time at which a source had the slot. */
    public Optional<Instant> timeOf(long slot) {
        if (slot > lastSlot()) {
            return Optional.empty();
        }
        return sources.stream()
                .map(source -> firstMarks.computeIfAbsent(source, PastSources::firstMarksOf))
                .flatMap(marks -> Stream.ofNullable(marks.ceilingEntry(slot)))
                .map(entry -> timeOf(entry.getValue()))
                .min(Comparator.naturalOrder());
    }

    /** Returns the marks that are higher than all earlier ones, by their slots. */
    private static NavigableMap<Long, Mark> firstMarksOf(PastSource source) {
        TreeMap<Long, Mark> marks = new TreeMap<>();
        for (Mark mark : source.times()) {
            if (marks.ceilingKey(mark.slot()) == null) {
                marks.put(mark.slot(), mark);
            }
        }
        return marks;
    }

    private Stream<Mark> marks() {
        return sources.stream().flatMap(source -> source.times().stream());
    }

    private static Instant timeOf(Mark mark) {
        return Instant.ofEpochMilli(mark.epochMillis());
    }

    /**
     * Returns the highest slot that a source had before this time. If a clock was set back, it has passed the time
     * twice, and the first pass counts.
     */
    long lastSlotBefore(Instant time) throws IOException {
        if (marks().allMatch(mark -> timeOf(mark).isBefore(time))) {
            throw refuse("the sources end before " + time + "; add a newer one, or omit the time for the latest state");
        }
        long slot = sources.stream()
                .flatMap(source -> source.times().stream()
                        .takeWhile(mark -> !timeOf(mark).plusMillis(1).isAfter(time))) // A mark is rounded down.
                .mapToLong(Mark::slot)
                .max()
                .orElse(-1);
        if (slot < 0) {
            throw refuse("no source has recorded a slot before " + time + "; add an earlier backup, or name a slot");
        }
        if (sources.stream()
                .allMatch(source ->
                        Instant.ofEpochMilli(source.completeUntilMillis()).isBefore(time))) {
            throw refuse("the sources lack the times of their slots up to " + time
                    + "; repeat an incomplete copy, or name a slot");
        }
        if (slot > lastSlot()) { // A crash or an incomplete copy can lose the end of the log, and keep its mark.
            throw refuse("the sources end at slot " + lastSlot() + ", but slot " + slot + " was chosen before " + time
                    + "; add the directory of another node, repeat an incomplete copy, or name a slot");
        }
        return slot;
    }

    // ---- messages -------------------------------------------------------------------------------------------

    /** Returns the reason why the state of this slot is outside the reach. */
    IOException explainMissing(long slot) {
        if (slot > lastSlot()) {
            return refuse("the sources end at slot " + lastSlot() + ", before slot " + slot + "; add a newer one");
        }
        Optional<Span> earlier =
                reach.reversed().stream().filter(span -> span.last() < slot).findFirst();
        if (earlier.isPresent()) {
            long missing = earlier.get().last() + 1;
            return refuse("the sources have a gap: none has slot " + missing + ", which the state of slot " + slot
                    + " needs; add a later backup, or the directory of another node");
        }
        String store = sources.stream()
                .filter(PastSource::hasStore)
                .map(source -> ", and the store of " + source + " holds only its present state")
                .findFirst()
                .orElse("");
        return refuse("no source has a saved state up to slot " + slot + store + "; add an earlier backup");
    }

    IOException refuse(String cause) {
        return new IOException(cause + ". " + describeReach());
    }

    /** Returns a sentence, and a second one if the sources have lost the end of their log. */
    public String describeReach() {
        if (reach.isEmpty()) {
            return "The sources reach no state.";
        }
        long notedSlot = marks().mapToLong(Mark::slot).max().orElse(0);
        String end = notedSlot > lastSlot()
                ? ". They lack the chosen slots up to " + notedSlot + ", as after a crash or an incomplete copy."
                : ".";
        return reach.stream()
                .map(span -> span.first() == span.last()
                        ? describe(span.first())
                        : "from " + describe(span.first()) + " to " + describe(span.last()))
                .collect(Collectors.joining(", and ", "The sources reach ", end));
    }

    public String describe(long slot) {
        return "slot " + slot + timeOf(slot).map(time -> " (" + time + ")").orElse("");
    }
}
