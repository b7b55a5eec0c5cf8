// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.journal;

import io.paxos.journal.JournalInspection;
import io.paxos.journal.JournalInspection.Damage;
import io.paxos.journal.JournalInspection.End;
import io.paxos.journal.JournalInspection.Owner;
import io.paxos.journal.JournalInspection.Refusal;
import io.paxos.journal.JournalInspection.Segment;
import io.paxos.journal.JournalInspection.Summary;
import io.paxos.model.DurableState;
import io.paxos.model.Founding;
import io.paxos.model.Membership;
import io.paxos.model.MembershipHistory;
import io.paxos.model.NodeId;
import io.paxos.model.SlotRange;
import io.paxos.snapshot.SnapshotInspection;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints the result of inspecting a node's journal and snapshots. */
final class Report {

    private static final int RANGES_SHOWN_MAX = 10;

    private final DirectoryInspection inspection;
    private final JournalInspection result;
    private final List<SnapshotInspection> snapshots;

    /** Whether the journal and the requested snapshots could be inspected. */
    final boolean complete;

    private final @Nullable String onlyFile;

    /**
     * Prepares the report. If the node is stopped and all segments are listed, this also inspects the snapshots.
     *
     * @param onlyFile the only segment to list, or null for all
     */
    Report(DirectoryInspection inspection, JournalInspection result, @Nullable String onlyFile) {
        this.inspection = inspection;
        this.result = result;
        boolean wasChecked = result.verdict() != JournalInspection.Verdict.RUNNING
                && result.verdict() != JournalInspection.Verdict.NO_JOURNAL;
        List<SnapshotInspection> inspected = wasChecked && onlyFile == null ? inspection.readSnapshots() : List.of();
        this.snapshots = inspected == null ? List.of() : inspected;
        this.complete = wasChecked && inspected != null;
        this.onlyFile = onlyFile;
    }

    void print() {
        inspection.print("journal   %s", result.directory());
        Owner owner = result.owner();
        if (owner != null) {
            printOwner(owner);
        }
        Summary summary = result.summary();
        if (summary != null) {
            printSummary(summary);
        }
        printSegments();
        printSnapshots();
        printDamage();
        printVerdict();
    }

    private void printSnapshots() {
        for (SnapshotInspection each : snapshots) {
            String content = each.slot() == 0 ? "" : ", the state after slot " + each.slot();
            String state = each.state().name().toLowerCase(Locale.ROOT).replace('_', ' ');
            inspection.print("snapshot  %s, %d bytes%s: %s", each.file(), each.bytes(), content, state);
        }
    }

    /** Returns whether any complete snapshot is damaged. */
    boolean hasDamagedSnapshot() {
        return snapshots.stream().anyMatch(each -> each.state() == SnapshotInspection.State.DAMAGED);
    }

    private void printOwner(Owner owner) {
        inspection.print(
                "owner     %s, incarnation %s, of cluster %s; boot %d%s",
                owner.member().node(),
                owner.member().incarnation(),
                owner.cluster(),
                owner.boot(),
                owner.isVoteless() ? "; follows without a vote" : "");
        Founding founding = owner.founding();
        if (founding == null) {
            inspection.print("founding  none yet");
        } else {
            inspection.print(
                    "founding  %s, %s; voters %s",
                    founding.id(), owner.isActivated() ? "activated" : "adopted", votersOf(founding.membership()));
        }
        MembershipHistory history = owner.history();
        if (history != null) {
            printMembers(history);
        }
        inspection.print(
                "identity  promise %s as of record %d; last segment %d; needed from record %d",
                owner.secondPlace().promised(), owner.secondPlace().record(), owner.lastSegment(), owner.keptFrom());
    }

    private void printMembers(MembershipHistory history) {
        Membership current = history.current();
        inspection.print(
                "members   version %d from slot %d; voters %s; learners %s",
                current.version(),
                history.effectiveFrom(),
                votersOf(current),
                current.learners().isEmpty()
                        ? "none"
                        : current.learners().stream().map(NodeId::toString).collect(Collectors.joining(" ")));
        Membership previous = history.previous();
        if (previous != null) {
            inspection.print("          the change is in progress; previous voters %s", votersOf(previous));
        }
    }

    private static String votersOf(Membership membership) {
        return membership.voters().stream()
                .map(voter -> voter.node().toString())
                .collect(Collectors.joining(" "));
    }

    private void printSummary(Summary summary) {
        DurableState state = summary.state();
        inspection.print("promise   %s in force, attempt %016x", state.promised(), state.attempt());
        inspection.print(
                "slots     known chosen to %d, trimmed to %d, highest %d; above: %d votes, %d chosen; unknown: %s",
                summary.knownChosenMark(),
                state.floor(),
                summary.highestSlot(),
                state.votes().size(),
                state.chosen().size(),
                formatRanges(state.unknown()));
        inspection.print("records   to %d, known forced to %d", summary.lastRecord(), summary.provenRecord());
        End end = result.end();
        if (end != null) {
            inspection.print(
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
        inspection.print("");
        inspection.print(
                "%-28s  %10s  %9s  %9s  %9s  %10s  %s",
                "segment", "generation", "first", "last", "records", "bytes", "header");
        for (Segment each : result.segments()) {
            if (isWanted(each.file())) {
                inspection.print(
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
        inspection.print("");
    }

    private static String orUnknown(long number) {
        return number == 0 ? "-" : Long.toString(number);
    }

    private boolean isWanted(String file) {
        return onlyFile == null || file.equals(onlyFile);
    }

    /** Prints each damaged location, and what startup does about it. */
    void printDamage() {
        for (Damage each : result.damage()) {
            if (isWanted(each.place().file())) {
                inspection.print(
                        "damage    %s at offset %d, %s: %s",
                        each.place().file(), each.place().offset(), each.label(), describeDamage(each));
                inspection.print("          a start: %s", each.decision());
            }
        }
        for (SnapshotInspection each : snapshots) {
            if (each.state() == SnapshotInspection.State.DAMAGED) {
                inspection.print("damage    %s", each.detail());
                inspection.print("          a start: renames it, and uses the previous snapshot and the log,"
                        + " or another member's state");
            } else if (each.state() == SnapshotInspection.State.UNUSABLE) {
                inspection.print("damage    %s", each.detail());
                inspection.print("          a start: ignores it");
            }
        }
        long omittedPlaces = result.damageCount() - result.damage().size();
        if (omittedPlaces > 0) {
            inspection.print("damage    at %d more places", omittedPlaces);
        }
    }

    /** Describes the damage and the affected slots. */
    static String describeDamage(Damage damage) {
        SlotRange slots = damage.place().slots();
        return damage.place().reason() + (slots == null ? "; no slot is affected" : "; slots unknown: " + slots);
    }

    void printVerdict() {
        Path store = inspection.directory().resolve("store");
        if (Files.exists(store, LinkOption.NOFOLLOW_LINKS)) {
            boolean exists = Files.isDirectory(store.resolve("current"));
            inspection.print("store     %s", exists ? "not checked; only a start can read it" : "missing");
        }
        inspection.print("verdict   %s", verdict());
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
