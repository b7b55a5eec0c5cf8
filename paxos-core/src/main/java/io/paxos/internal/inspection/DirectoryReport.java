// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.inspection;

import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.journal.InspectedJournal.Damage;
import io.paxos.internal.journal.InspectedJournal.End;
import io.paxos.internal.journal.InspectedJournal.Owner;
import io.paxos.internal.journal.InspectedJournal.Refusal;
import io.paxos.internal.journal.InspectedJournal.Segment;
import io.paxos.internal.journal.InspectedJournal.Summary;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.snapshot.InspectedSnapshot;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints the result of inspecting a node's journal and snapshots. */
public final class DirectoryReport {

    private static final int RANGES_SHOWN_MAX = 10;

    private final Path directory;
    private final InspectedJournal result;
    private final List<InspectedSnapshot> snapshots;
    private final @Nullable String onlyFile;
    private final Consumer<String> lines;

    /** @param onlyFile the only segment to list, or null for all */
    public DirectoryReport(
            Path directory,
            InspectedJournal result,
            List<InspectedSnapshot> snapshots,
            @Nullable String onlyFile,
            Consumer<String> lines) {
        this.directory = directory;
        this.result = result;
        this.snapshots = snapshots;
        this.onlyFile = onlyFile;
        this.lines = lines;
    }

    /** Keeps a mistyped path from counting as an empty directory. */
    public static Path requireDirectory(Path directory) throws IOException {
        if (!Files.readAttributes(directory, BasicFileAttributes.class).isDirectory()) {
            throw new NotDirectoryException(directory.toString());
        }
        return directory;
    }

    @SuppressWarnings("AnnotateFormatMethod") // Its annotation would need another dependency.
    private void line(String format, @Nullable Object... values) {
        lines.accept(String.format(Locale.ROOT, format, values));
    }

    public void print() {
        line("journal   %s", result.directory());
        Owner owner = result.owner();
        if (owner != null) {
            printOwner(owner);
        }
        Summary summary = result.summary();
        if (summary != null) {
            printSummary(summary);
        }
        printSegments();
        snapshots.forEach(each -> lines.accept(describe(each)));
        printDamage();
        printVerdict();
    }

    public static String describe(InspectedSnapshot snapshot) {
        String content = snapshot.slot() == 0 ? "" : ", the state after slot " + snapshot.slot();
        String state = snapshot.state().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        return "snapshot  " + snapshot.file() + ", " + snapshot.bytes() + " bytes" + content + ": " + state;
    }

    /** Returns whether any complete snapshot is damaged. */
    public boolean hasDamagedSnapshot() {
        return snapshots.stream().anyMatch(each -> each.state() == InspectedSnapshot.State.DAMAGED);
    }

    private void printOwner(Owner owner) {
        line(
                "owner     %s, incarnation %s, of cluster %s; boot %d%s",
                owner.member().node(),
                owner.member().incarnation(),
                owner.cluster(),
                owner.boot(),
                owner.isVoteless() ? "; follows without a vote" : "");
        Founding founding = owner.founding();
        if (founding == null) {
            line("founding  none yet");
        } else {
            line(
                    "founding  %s, %s; voters %s",
                    founding.id(), owner.isActivated() ? "activated" : "adopted", votersOf(founding.membership()));
        }
        MembershipHistory history = owner.history();
        if (history != null) {
            printMembers(history);
        }
        line(
                "identity  promise %s as of record %d; last segment %d; needed from record %d",
                owner.secondPlace().promised(), owner.secondPlace().record(), owner.lastSegment(), owner.keptFrom());
    }

    private void printMembers(MembershipHistory history) {
        Membership current = history.current();
        line(
                "members   version %d from slot %d; voters %s; learners %s",
                current.version(),
                history.effectiveFrom(),
                votersOf(current),
                current.learners().isEmpty()
                        ? "none"
                        : current.learners().stream().map(NodeId::toString).collect(Collectors.joining(" ")));
        Membership previous = history.previous();
        if (previous != null) {
            line("          the change is in progress; previous voters %s", votersOf(previous));
        }
    }

    private static String votersOf(Membership membership) {
        return membership.voters().stream()
                .map(voter -> voter.node().toString())
                .collect(Collectors.joining(" "));
    }

    private void printSummary(Summary summary) {
        DurableState state = summary.state();
        line("promise   %s in force, attempt %016x", state.promised(), state.attempt());
        line(
                "slots     known chosen to %d, trimmed to %d, highest %d; above: %d votes, %d chosen; unknown: %s",
                summary.knownChosenMark(),
                state.floor(),
                summary.highestSlot(),
                state.votes().size(),
                state.chosen().size(),
                formatRanges(state.unknown()));
        line("records   to %d, known forced to %d", summary.lastRecord(), summary.provenRecord());
        End end = result.end();
        if (end != null) {
            line(
                    "end       %s at offset %d, %s: %s; %d bytes %s",
                    end.file(),
                    end.offset(),
                    end.label(),
                    end.detail(),
                    end.trailingBytes(),
                    end.isTorn() ? "are cut" : "follow");
        }
    }

    private static String formatRanges(List<SlotRange> ranges) {
        if (ranges.isEmpty()) {
            return "none";
        }
        String shown =
                ranges.stream().limit(RANGES_SHOWN_MAX).map(SlotRange::toString).collect(Collectors.joining(" "));
        int omittedRanges = ranges.size() - RANGES_SHOWN_MAX;
        return omittedRanges > 0 ? shown + " and " + omittedRanges + " more ranges" : shown;
    }

    private void printSegments() {
        if (result.segments().isEmpty()) {
            return;
        }
        line("");
        line(
                "%-28s  %10s  %9s  %9s  %9s  %10s  %s",
                "segment", "generation", "first", "last", "records", "bytes", "header");
        for (Segment each : result.segments()) {
            if (isWanted(each.file())) {
                line(
                        "%-28s  %10s  %9s  %9s  %9d  %10d  %s, %s",
                        each.file(),
                        orUnknown(each.generation()),
                        orUnknown(each.firstRecord()),
                        orUnknown(each.lastRecord()),
                        each.records(),
                        each.bytes(),
                        each.header(),
                        each.reading());
            }
        }
        line("");
    }

    private static String orUnknown(long number) {
        return number == 0 ? "-" : Long.toString(number);
    }

    private boolean isWanted(String file) {
        return onlyFile == null || file.equals(onlyFile);
    }

    /** Prints each damaged location, and what startup does about it. */
    public void printDamage() {
        for (Damage each : result.damage()) {
            if (isWanted(each.place().file())) {
                line(
                        "damage    %s at offset %d, %s: %s",
                        each.place().file(), each.place().offset(), each.label(), describeDamage(each));
                line("          a start: %s", each.decision());
            }
        }
        for (InspectedSnapshot each : snapshots) {
            if (each.state() == InspectedSnapshot.State.DAMAGED) {
                line("damage    %s", each.detail());
                line("          a start: renames it, and uses the previous snapshot and the log,"
                        + " or another member's state");
            } else if (each.state() == InspectedSnapshot.State.UNUSABLE) {
                line("damage    %s", each.detail());
                line("          a start: ignores it");
            }
        }
        long omittedPlaces = result.damageCount() - result.damage().size();
        if (omittedPlaces > 0) {
            line("damage    at %d more places", omittedPlaces);
        }
    }

    /** Describes the damage and the affected slots. */
    public static String describeDamage(Damage damage) {
        SlotRange slots = damage.place().slots();
        return damage.place().reason() + (slots == null ? "; no slot is affected" : "; slots unknown: " + slots);
    }

    public void printVerdict() {
        Path store = directory.resolve("store");
        if (Files.exists(store, LinkOption.NOFOLLOW_LINKS)) {
            boolean exists = Files.isDirectory(store.resolve("current"));
            line("store     %s", exists ? "not checked; only a start can read it" : "missing");
        }
        line("verdict   %s", verdict());
    }

    private String verdict() {
        Refusal refusal = result.refusal();
        String refusalMessage = refusal == null ? "" : refusal.message();
        return switch (result.verdict()) {
            case SOUND -> hasDamagedSnapshot() ? "damaged; a start skips the damaged snapshot" : "sound";
            case DAMAGED -> {
                Summary summary = result.summary();
                boolean allSlotsKnown =
                        summary == null || summary.state().unknown().isEmpty();
                yield allSlotsKnown
                        ? "damaged; a start repairs it, no slot is unknown"
                        : "damaged; a start fetches the unknown slots from the other members";
            }
            case REFUSED -> "a start would be refused: " + refusalMessage;
            case RUNNING, NO_JOURNAL -> "not judged: " + refusalMessage;
        };
    }
}
