// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

import static io.paxos.journal.Situation.DirectoryLook.ACTIVATED;
import static io.paxos.journal.Situation.Place.FOLLOWED;
import static io.paxos.journal.Situation.Place.LAST;
import static io.paxos.journal.Situation.Proof.FORCED;
import static io.paxos.journal.Situation.Proof.NONE;

import io.paxos.journal.Situation.DirectoryLook;
import io.paxos.journal.Situation.Place;
import io.paxos.journal.Situation.Proof;
import io.paxos.journal.Situation.RecordLook;
import io.paxos.journal.Situation.SegmentLook;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The decisions of {@link Recovery}. Every {@link Situation} matches exactly one row. Users see the names of the rows
 * in messages and in {@code docs/durability.md}.
 */
@SuppressWarnings("ImmutableEnumChecker") // the sets are never modified
enum RecoveryTable {
    NOT_FORMATTED(
            directory(DirectoryLook.EMPTY),
            Decision.REFUSE_NOT_FORMATTED,
            "only an operator knows whether this is a new member or a lost disk"),
    IDENTITY_LOST(
            directory(DirectoryLook.IDENTITY_MISSING),
            Decision.REFUSE_NOT_FORMATTED,
            "the owner of these promises is unknown without the identity file"),
    IN_USE(
            directory(DirectoryLook.LOCKED),
            Decision.REFUSE_LOCKED,
            "two processes could make conflicting promises as one member"),
    IDENTITY_UNREADABLE(
            directory(DirectoryLook.IDENTITY_DAMAGED),
            Decision.REFUSE_DAMAGED,
            "no other file holds the complete identity"),
    IDENTITY_OF_LATER_VERSION(
            directory(DirectoryLook.IDENTITY_NEWER),
            Decision.REFUSE_UNSUPPORTED,
            "a newer release wrote it; start that release"),
    NOT_OURS(
            directory(DirectoryLook.OTHER_OWNER),
            Decision.REFUSE_FOREIGN,
            "the configuration names the wrong directory"),
    FOUNDED_WITHOUT_RECORDS(
            new Condition(
                    EnumSet.of(DirectoryLook.NOT_ACTIVATED),
                    EnumSet.of(SegmentLook.MISSING),
                    all(Place.class),
                    all(RecordLook.class),
                    all(Proof.class)),
            Decision.BEGIN,
            "nothing was promised yet"),
    SEGMENT_BEFORE_ACTIVATION(
            new Condition(
                    EnumSet.of(DirectoryLook.NOT_ACTIVATED),
                    not(SegmentLook.MISSING),
                    all(Place.class),
                    EnumSet.of(RecordLook.END_OF_FILE, RecordLook.ZEROS, RecordLook.OLD_BYTES),
                    all(Proof.class)),
            Decision.BEGIN,
            "a crash during the activation left an empty segment"),
    RECORDS_BEFORE_ACTIVATION(
            new Condition(
                    EnumSet.of(DirectoryLook.NOT_ACTIVATED),
                    not(SegmentLook.MISSING),
                    all(Place.class),
                    not(RecordLook.END_OF_FILE, RecordLook.ZEROS, RecordLook.OLD_BYTES),
                    all(Proof.class)),
            Decision.REFUSE_DAMAGED,
            "records exist only after the activation, so the identity file was restored from an older copy"),
    LAST_SEGMENT_MISSING(
            segment(EnumSet.of(SegmentLook.MISSING), EnumSet.of(LAST)),
            Decision.REFUSE_PROMISE_LOST,
            "the promise is lost; move the directory away and rejoin with an empty one"),
    SEGMENT_MISSING(
            segment(EnumSet.of(SegmentLook.MISSING), EnumSet.of(FOLLOWED)),
            Decision.UNKNOWN_SLOTS,
            "the lost records may concern any open slot; the next segment holds the promise"),
    SEGMENT_OF_LATER_VERSION(
            segment(EnumSet.of(SegmentLook.NEWER), all(Place.class)),
            Decision.REFUSE_UNSUPPORTED,
            "a newer release wrote it; start that release"),
    SEGMENT_RENAMED(
            segment(EnumSet.of(SegmentLook.MISNAMED), all(Place.class)),
            Decision.REFUSE_DAMAGED,
            "the file was renamed, and the directory may have other changes"),
    SEGMENT_FOREIGN(
            segment(EnumSet.of(SegmentLook.FOREIGN), all(Place.class)),
            Decision.REFUSE_FOREIGN,
            "files of two directories were mixed"),
    RECORD_WHOLE(
            record(readable(), all(Place.class), EnumSet.of(RecordLook.WHOLE), all(Proof.class)),
            Decision.TAKE,
            "its checksums match"),
    RECORD_OF_LATER_VERSION(
            record(readable(), all(Place.class), EnumSet.of(RecordLook.NEWER), all(Proof.class)),
            Decision.REFUSE_UNSUPPORTED,
            "it cannot be skipped, because it may be a promise"),
    RECORD_IMPOSSIBLE(
            record(readable(), all(Place.class), EnumSet.of(RecordLook.IMPOSSIBLE), all(Proof.class)),
            Decision.REFUSE_DAMAGED,
            "its checksums match, so a bug or a manual edit caused this"),
    END_OF_LOG(
            record(readable(), EnumSet.of(LAST), EnumSet.of(RecordLook.END_OF_FILE), EnumSet.of(NONE)),
            Decision.STOP,
            "no later record was written"),
    END_IN_SPACE_AHEAD(
            record(readable(), EnumSet.of(LAST), EnumSet.of(RecordLook.ZEROS), EnumSet.of(NONE)),
            Decision.STOP,
            "no record has reached this preallocated space"),
    END_IN_OLD_BYTES(
            record(readable(), EnumSet.of(LAST), EnumSet.of(RecordLook.OLD_BYTES), EnumSet.of(NONE)),
            Decision.STOP,
            "these bytes remain from an earlier use of the file"),
    TORN_TAIL(
            record(
                    EnumSet.of(SegmentLook.WHOLE),
                    EnumSet.of(LAST),
                    EnumSet.of(
                            RecordLook.HEADER_CUT,
                            RecordLook.HEADER_DAMAGED,
                            RecordLook.OUT_OF_SEQUENCE,
                            RecordLook.PAYLOAD_CUT,
                            RecordLook.PAYLOAD_DAMAGED),
                    EnumSet.of(NONE)),
            Decision.STOP,
            "a crash interrupted the last batch before the node acknowledged it"),
    TAIL_UNDER_DAMAGED_HEADER(
            record(
                    EnumSet.of(SegmentLook.HEADER_DAMAGED),
                    EnumSet.of(LAST),
                    EnumSet.of(
                            RecordLook.HEADER_CUT,
                            RecordLook.HEADER_DAMAGED,
                            RecordLook.OUT_OF_SEQUENCE,
                            RecordLook.PAYLOAD_CUT,
                            RecordLook.PAYLOAD_DAMAGED),
                    EnumSet.of(NONE)),
            Decision.REFUSE_PROMISE_LOST,
            "the damaged segment header may hide a proof that this record was forced"),
    VALUE_DAMAGED(
            new Condition(
                    EnumSet.of(ACTIVATED),
                    readable(),
                    all(Place.class),
                    EnumSet.of(RecordLook.PAYLOAD_DAMAGED, RecordLook.PAYLOAD_CUT),
                    all(Proof.class),
                    true),
            Decision.UNKNOWN_SLOT,
            "only the value is lost, and an older vote must not replace it"),
    RECORDS_DAMAGED(
            new Condition(
                    EnumSet.of(ACTIVATED),
                    readable(),
                    all(Place.class),
                    EnumSet.of(
                            RecordLook.END_OF_FILE,
                            RecordLook.ZEROS,
                            RecordLook.OLD_BYTES,
                            RecordLook.HEADER_CUT,
                            RecordLook.HEADER_DAMAGED,
                            RecordLook.OUT_OF_SEQUENCE),
                    all(Proof.class),
                    true),
            Decision.UNKNOWN_SLOTS,
            "the lost records may concern any open slot; the next intact header holds the promise");

    /** The action of a row. */
    enum Decision {
        BEGIN("begin an empty log"),
        TAKE("take the record"),
        STOP("the log ends here"),
        UNKNOWN_SLOT("mark its slot unknown and continue"),
        UNKNOWN_SLOTS("mark all open slots unknown and continue"),
        REFUSE_NOT_FORMATTED("refuse: not formatted"),
        REFUSE_LOCKED("refuse: locked"),
        REFUSE_FOREIGN("refuse: foreign"),
        REFUSE_DAMAGED("refuse: damaged"),
        REFUSE_UNSUPPORTED("refuse: unsupported"),
        REFUSE_PROMISE_LOST("refuse: the promise is lost, treat the node as wiped");

        final String words;

        Decision(String words) {
            this.words = words;
        }

        /** Returns the exception kind of a refusal, and {@code DAMAGED} for all other decisions. */
        JournalException.Kind kind() {
            return switch (this) {
                case REFUSE_NOT_FORMATTED -> JournalException.Kind.NOT_FORMATTED;
                case REFUSE_LOCKED -> JournalException.Kind.LOCKED;
                case REFUSE_FOREIGN -> JournalException.Kind.FOREIGN;
                case REFUSE_UNSUPPORTED -> JournalException.Kind.UNSUPPORTED;
                case REFUSE_PROMISE_LOST -> JournalException.Kind.PROMISE_LOST;
                case BEGIN, TAKE, STOP, UNKNOWN_SLOT, UNKNOWN_SLOTS, REFUSE_DAMAGED -> JournalException.Kind.DAMAGED;
            };
        }
    }

    /**
     * The situations that a row matches.
     *
     * @param onlyDamage whether the record must have been forced. An explicit proof or a later segment shows that
     */
    private record Condition(
            Set<DirectoryLook> directories,
            Set<SegmentLook> segments,
            Set<Place> places,
            Set<RecordLook> records,
            Set<Proof> proofs,
            boolean onlyDamage) {

        Condition(
                Set<DirectoryLook> directories,
                Set<SegmentLook> segments,
                Set<Place> places,
                Set<RecordLook> records,
                Set<Proof> proofs) {
            this(directories, segments, places, records, proofs, false);
        }

        boolean matches(Situation situation) {
            return directories.contains(situation.directory())
                    && segments.contains(situation.segment())
                    && places.contains(situation.place())
                    && records.contains(situation.record())
                    && proofs.contains(situation.proof())
                    && (!onlyDamage || situation.place() == FOLLOWED || situation.proof() == FORCED);
        }
    }

    private final Condition condition;
    private final Decision decision;
    private final String reason;

    RecoveryTable(Condition condition, Decision decision, String reason) {
        this.condition = condition;
        this.decision = decision;
        this.reason = reason;
    }

    private static Condition directory(DirectoryLook look) {
        return new Condition(
                EnumSet.of(look), all(SegmentLook.class), all(Place.class), all(RecordLook.class), all(Proof.class));
    }

    private static Condition segment(Set<SegmentLook> looks, Set<Place> places) {
        return new Condition(EnumSet.of(ACTIVATED), looks, places, all(RecordLook.class), all(Proof.class));
    }

    private static Condition record(
            Set<SegmentLook> segments, Set<Place> places, Set<RecordLook> looks, Set<Proof> proofs) {
        return new Condition(EnumSet.of(ACTIVATED), segments, places, looks, proofs);
    }

    private static EnumSet<SegmentLook> readable() {
        return EnumSet.of(SegmentLook.WHOLE, SegmentLook.HEADER_DAMAGED);
    }

    private static <E extends Enum<E>> EnumSet<E> all(Class<E> of) {
        return EnumSet.allOf(of);
    }

    @SafeVarargs
    @SuppressWarnings("varargs")
    private static <E extends Enum<E>> EnumSet<E> not(E first, E... rest) {
        return EnumSet.complementOf(EnumSet.of(first, rest));
    }

    boolean matches(Situation situation) {
        return condition.matches(situation);
    }

    Decision decision() {
        return decision;
    }

    String reason() {
        return reason;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** Returns the only row that matches. */
    static RecoveryTable rowFor(Situation situation) {
        for (RecoveryTable row : values()) {
            if (row.matches(situation)) {
                return row;
            }
        }
        throw new IllegalStateException("the recovery table has no row for " + situation);
    }

    /** Returns the Markdown table for the documentation. It omits the conditions that nearly all rows share. */
    static String print() {
        StringBuilder out = new StringBuilder("| case | found | decision |\n|---|---|---|\n");
        for (RecoveryTable row : values()) {
            out.append("| " + row.label() + " | " + row.conditionWords() + " | " + row.decision.words + " |\n");
        }
        return out + "\n*Broken*: " + list(broken(), each -> each.words) + ".\n\n*Absent*: "
                + list(absent(), each -> each.words) + ".\n";
    }

    private static Set<RecordLook> broken() {
        return TORN_TAIL.condition.records;
    }

    private static Set<RecordLook> absent() {
        return SEGMENT_BEFORE_ACTIVATION.condition.records;
    }

    private String conditionWords() {
        List<String> parts = new ArrayList<>();
        if (!condition.directories.contains(ACTIVATED)) {
            parts.add(list(condition.directories, each -> each.words));
        }
        if (condition.segments.size() == 1) {
            parts.add("segment: " + list(condition.segments, each -> each.words));
        }
        if (condition.places.size() == 1) {
            parts.add(list(condition.places, each -> each.words));
        }
        if (!condition.records.equals(all(RecordLook.class))) {
            parts.add("record: " + recordWords());
        }
        if (condition.onlyDamage) {
            parts.add(FORCED.words);
        } else if (condition.proofs.size() == 1) {
            parts.add(list(condition.proofs, each -> each.words));
        }
        return String.join("; ", parts);
    }

    private String recordWords() {
        EnumSet<RecordLook> looks = EnumSet.copyOf(condition.records);
        if (looks.equals(broken())) {
            return "*broken*";
        }
        if (EnumSet.complementOf(looks).equals(absent())) {
            return "not *absent*";
        }
        if (!looks.containsAll(absent())) {
            return list(looks, each -> each.words);
        }
        looks.removeAll(absent());
        return looks.isEmpty() ? "*absent*" : "*absent* · " + list(looks, each -> each.words);
    }

    private static <E> String list(Set<E> values, Function<E, String> words) {
        return values.stream().map(words).collect(Collectors.joining(" · "));
    }
}
