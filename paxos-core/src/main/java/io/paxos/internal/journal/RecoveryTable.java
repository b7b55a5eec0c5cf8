// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static io.paxos.internal.journal.RecoveryCase.DirectoryState.ACTIVATED;
import static io.paxos.internal.journal.RecoveryCase.Place.FOLLOWED;
import static io.paxos.internal.journal.RecoveryCase.Place.LAST;
import static io.paxos.internal.journal.RecoveryCase.Proof.FORCED;
import static io.paxos.internal.journal.RecoveryCase.Proof.NONE;

import io.paxos.internal.journal.RecoveryCase.DirectoryState;
import io.paxos.internal.journal.RecoveryCase.Place;
import io.paxos.internal.journal.RecoveryCase.Proof;
import io.paxos.internal.journal.RecoveryCase.RecordState;
import io.paxos.internal.journal.RecoveryCase.SegmentState;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The decisions of {@link Recovery}. Every {@link RecoveryCase} matches exactly one row. Users see the names of the
 * rows in messages and in {@code docs/reference/log-format.md}.
 *
 * <p>The <em>activation</em> is the last step of the cluster's bootstrap (founding) on this node. A <em>proof</em> is
 * evidence that a record was forced (fsynced). It comes from a later record, a segment header or the identity file. A
 * slot is <em>open</em> until the node knows it as chosen, and <em>unknown</em> if its vote or value may be lost.
 */
@SuppressWarnings("ImmutableEnumChecker") // the sets are never modified
enum RecoveryTable {
    NOT_FORMATTED(
            directory(DirectoryState.EMPTY),
            Decision.REFUSE_NOT_FORMATTED,
            "only an operator knows whether this is a new member or a lost disk"),
    IDENTITY_LOST(
            directory(DirectoryState.IDENTITY_MISSING),
            Decision.REFUSE_NOT_FORMATTED,
            "the owner of these promises is unknown without the identity file"),
    IN_USE(
            directory(DirectoryState.LOCKED),
            Decision.REFUSE_LOCKED,
            "two processes could make conflicting promises as one member"),
    IDENTITY_UNREADABLE(
            directory(DirectoryState.IDENTITY_DAMAGED),
            Decision.REFUSE_DAMAGED,
            "no other file holds the complete identity"),
    IDENTITY_OF_LATER_VERSION(
            directory(DirectoryState.IDENTITY_NEWER),
            Decision.REFUSE_UNSUPPORTED,
            "a newer release wrote it; start that release"),
    NOT_OURS(
            directory(DirectoryState.OTHER_OWNER),
            Decision.REFUSE_FOREIGN,
            "the configuration names the wrong directory"),
    FOUNDED_WITHOUT_RECORDS(
            beforeActivation(EnumSet.of(SegmentState.MISSING), all(RecordState.class)),
            Decision.BEGIN,
            "nothing was promised yet"),
    SEGMENT_BEFORE_ACTIVATION(
            beforeActivation(present(), absent()),
            Decision.BEGIN,
            "a crash during the activation left an empty segment"),
    RECORDS_BEFORE_ACTIVATION(
            beforeActivation(present(), EnumSet.complementOf(absent())),
            Decision.REFUSE_DAMAGED,
            "records exist only after the activation, so the identity file was restored from an older copy"),
    LAST_SEGMENT_MISSING(
            segment(EnumSet.of(SegmentState.MISSING), EnumSet.of(LAST)),
            Decision.REFUSE_PROMISE_LOST,
            "the promise is lost; move the directory away and join with an empty one"),
    SEGMENT_MISSING(
            segment(EnumSet.of(SegmentState.MISSING), EnumSet.of(FOLLOWED)),
            Decision.UNKNOWN_SLOTS,
            "the lost records may concern any open slot; the next segment holds the promise"),
    SEGMENT_OF_LATER_VERSION(
            segment(EnumSet.of(SegmentState.NEWER), all(Place.class)),
            Decision.REFUSE_UNSUPPORTED,
            "a newer release wrote it; start that release"),
    SEGMENT_RENAMED(
            segment(EnumSet.of(SegmentState.MISNAMED), all(Place.class)),
            Decision.REFUSE_DAMAGED,
            "the file was renamed, and the directory may have other changes"),
    SEGMENT_FOREIGN(
            segment(EnumSet.of(SegmentState.FOREIGN), all(Place.class)),
            Decision.REFUSE_FOREIGN,
            "files of two directories were mixed"),
    RECORD_WHOLE(
            record(readable(), all(Place.class), EnumSet.of(RecordState.WHOLE), all(Proof.class)),
            Decision.TAKE,
            "its checksums match"),
    RECORD_OF_LATER_VERSION(
            record(readable(), all(Place.class), EnumSet.of(RecordState.NEWER), all(Proof.class)),
            Decision.REFUSE_UNSUPPORTED,
            "it cannot be skipped, because it may be a promise"),
    RECORD_IMPOSSIBLE(
            record(readable(), all(Place.class), EnumSet.of(RecordState.IMPOSSIBLE), all(Proof.class)),
            Decision.REFUSE_DAMAGED,
            "its checksums match, so a bug or a manual edit caused this"),
    END_OF_LOG(
            record(readable(), EnumSet.of(LAST), EnumSet.of(RecordState.END_OF_FILE), EnumSet.of(NONE)),
            Decision.STOP,
            "no later record was written"),
    END_IN_SPACE_AHEAD(
            record(readable(), EnumSet.of(LAST), EnumSet.of(RecordState.ZEROS), EnumSet.of(NONE)),
            Decision.STOP,
            "no record has reached this preallocated space"),
    END_IN_OLD_BYTES(
            record(readable(), EnumSet.of(LAST), EnumSet.of(RecordState.OLD_BYTES), EnumSet.of(NONE)),
            Decision.STOP,
            "these bytes remain from an earlier use of the file"),
    TORN_TAIL(
            record(EnumSet.of(SegmentState.WHOLE), EnumSet.of(LAST), broken(), EnumSet.of(NONE)),
            Decision.STOP,
            "a crash interrupted the last batch before the node acknowledged it"),
    TAIL_UNDER_DAMAGED_HEADER(
            record(EnumSet.of(SegmentState.HEADER_DAMAGED), EnumSet.of(LAST), broken(), EnumSet.of(NONE)),
            Decision.REFUSE_PROMISE_LOST,
            "the damaged segment header may hide a proof that this record was forced"),
    VALUE_DAMAGED(
            forced(EnumSet.of(RecordState.PAYLOAD_DAMAGED, RecordState.PAYLOAD_CUT)),
            Decision.UNKNOWN_SLOT,
            "only the value is lost, and an older vote must not replace it"),
    RECORDS_DAMAGED(
            forced(EnumSet.of(
                    RecordState.END_OF_FILE,
                    RecordState.ZEROS,
                    RecordState.OLD_BYTES,
                    RecordState.HEADER_CUT,
                    RecordState.HEADER_DAMAGED,
                    RecordState.OUT_OF_SEQUENCE)),
            Decision.UNKNOWN_SLOTS,
            "the lost records may concern any open slot; the next intact header holds the promise");

    /** The action of a row. */
    enum Decision {
        BEGIN("begin an empty log", null),
        TAKE("take the record", null),
        STOP("the log ends here", null),
        UNKNOWN_SLOT("mark its slot unknown and continue", null),
        UNKNOWN_SLOTS("mark all open slots unknown and continue", null),
        REFUSE_NOT_FORMATTED("refuse: not formatted", JournalException.Kind.NOT_FORMATTED),
        REFUSE_LOCKED("refuse: locked", JournalException.Kind.LOCKED),
        REFUSE_FOREIGN("refuse: foreign", JournalException.Kind.FOREIGN),
        REFUSE_DAMAGED("refuse: damaged", JournalException.Kind.DAMAGED),
        REFUSE_UNSUPPORTED("refuse: unsupported", JournalException.Kind.UNSUPPORTED),
        REFUSE_PROMISE_LOST("refuse: the promise is lost, treat the node as wiped", JournalException.Kind.PROMISE_LOST);

        final String description;

        /** The kind of the exception, or null if the decision is no refusal. */
        final JournalException.@Nullable Kind refusal;

        Decision(String description, JournalException.@Nullable Kind refusal) {
            this.description = description;
            this.refusal = refusal;
        }
    }

    /**
     * The situations that a row matches.
     *
     * @param requiresForced whether the row matches only forced records. A record counts as forced if it has a proof,
     *     or if another segment follows its own
     */
    record Condition(
            Set<DirectoryState> directories,
            Set<SegmentState> segments,
            Set<Place> places,
            Set<RecordState> records,
            Set<Proof> proofs,
            boolean requiresForced) {

        boolean matches(RecoveryCase recoveryCase) {
            return directories.contains(recoveryCase.directory())
                    && segments.contains(recoveryCase.segment())
                    && places.contains(recoveryCase.place())
                    && records.contains(recoveryCase.record())
                    && proofs.contains(recoveryCase.proof())
                    && (!requiresForced || recoveryCase.place() == FOLLOWED || recoveryCase.proof() == FORCED);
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

    private static Condition directory(DirectoryState state) {
        return new Condition(
                EnumSet.of(state),
                all(SegmentState.class),
                all(Place.class),
                all(RecordState.class),
                all(Proof.class),
                false);
    }

    private static Condition segment(Set<SegmentState> states, Set<Place> places) {
        return new Condition(EnumSet.of(ACTIVATED), states, places, all(RecordState.class), all(Proof.class), false);
    }

    private static Condition record(
            Set<SegmentState> segments, Set<Place> places, Set<RecordState> states, Set<Proof> proofs) {
        return new Condition(EnumSet.of(ACTIVATED), segments, places, states, proofs, false);
    }

    private static EnumSet<SegmentState> readable() {
        return EnumSet.of(SegmentState.WHOLE, SegmentState.HEADER_DAMAGED);
    }

    private static Condition beforeActivation(Set<SegmentState> segments, Set<RecordState> states) {
        return new Condition(
                EnumSet.of(DirectoryState.NOT_ACTIVATED), segments, all(Place.class), states, all(Proof.class), false);
    }

    /** Matches a record that was forced: it has a proof, or lies before the last segment. */
    private static Condition forced(Set<RecordState> states) {
        return new Condition(EnumSet.of(ACTIVATED), readable(), all(Place.class), states, all(Proof.class), true);
    }

    private static EnumSet<SegmentState> present() {
        return EnumSet.complementOf(EnumSet.of(SegmentState.MISSING));
    }

    private static EnumSet<RecordState> absent() {
        return EnumSet.of(RecordState.END_OF_FILE, RecordState.ZEROS, RecordState.OLD_BYTES);
    }

    private static EnumSet<RecordState> broken() {
        return EnumSet.of(
                RecordState.HEADER_CUT,
                RecordState.HEADER_DAMAGED,
                RecordState.OUT_OF_SEQUENCE,
                RecordState.PAYLOAD_CUT,
                RecordState.PAYLOAD_DAMAGED);
    }

    private static <E extends Enum<E>> EnumSet<E> all(Class<E> type) {
        return EnumSet.allOf(type);
    }

    boolean matches(RecoveryCase recoveryCase) {
        return condition.matches(recoveryCase);
    }

    Condition condition() {
        return condition;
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
    static RecoveryTable rowFor(RecoveryCase recoveryCase) {
        for (RecoveryTable row : values()) {
            if (row.matches(recoveryCase)) {
                return row;
            }
        }
        throw new IllegalStateException("the recovery table has no row for " + recoveryCase);
    }
}
