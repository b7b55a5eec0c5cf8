// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.Storage;
import io.paxos.model.ClusterId;
import io.paxos.model.MemberId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A report on the log in a node's directory, and on what startup would do with it. Create one with {@link #of(Path)}.
 * Immutable.
 *
 * <p>The inspection runs the recovery code but writes nothing, so it also works on a copy or a read-only mount. Labels
 * and decisions come from the table in {@code docs/reference/log-format.md}. If a node has the directory open, the
 * report lists only the owner and the files.
 *
 * <p>The inspection needs memory for the values above the commit index, and 32 bytes per 64 KiB of log.
 *
 * <p>A <em>segment</em> is one file of the log. To <em>force</em> is to fsync. The <em>promise</em> is the highest
 * ballot (Raft: term) that the node has promised. A slot is <em>unknown</em> if damage may have destroyed its vote or
 * value.
 *
 * @param directory the path of the directory
 * @param isRunning whether a node had the directory open during the inspection
 * @param owner the content of the identity file; null if it is unreadable
 * @param segments all segment files, by sequence
 * @param summary the state that results from the records before any refusal; null if the log was not read
 * @param damage the first 1,000 damaged locations that startup tolerates, in log order
 * @param damageCount the total number of such locations
 * @param end the end of the log; null if the inspection did not reach it
 * @param refusal why startup would refuse the directory, or null
 */
public record InspectedJournal(
        String directory,
        boolean isRunning,
        @Nullable Owner owner,
        List<Segment> segments,
        @Nullable Summary summary,
        List<Damage> damage,
        long damageCount,
        @Nullable End end,
        @Nullable Refusal refusal) {

    public InspectedJournal {
        segments = List.copyOf(segments);
        damage = List.copyOf(damage);
    }

    /** The overall result. */
    public enum Verdict {
        /**
         * All forced records are intact. An incomplete last write is not damage, because the node never acknowledged
         * it.
         */
        SOUND,
        /** The node can start. It fetches any unknown slots from other members. */
        DAMAGED,
        /** The node would refuse to start. */
        REFUSED,
        /** The log was not checked, because a node has the directory open. */
        RUNNING,
        /** The directory holds no journal. */
        NO_JOURNAL
    }

    /**
     * The content of the identity file.
     *
     * @param cluster the name of the cluster
     * @param member the node id and the random id of its directory
     * @param boot how often the node has been started on this directory
     * @param founding the id and membership from the cluster's bootstrap; null until the node has stored them
     * @param isActivated whether the bootstrap is complete on this node
     * @param isVoteless whether the node follows without a vote
     * @param lastSegment sequence of the newest segment, or 0
     * @param keptFrom sequence of the first record that is still needed
     * @param secondPlace the identity file's copy of the promise
     * @param history the latest membership history; null until the first membership change is requested
     */
    public record Owner(
            ClusterId cluster,
            MemberId member,
            long boot,
            @Nullable Founding founding,
            boolean isActivated,
            boolean isVoteless,
            long lastSegment,
            long keptFrom,
            SecondPlace secondPlace,
            @Nullable MembershipHistory history) {

        /** Creates an owner without a membership history. */
        public Owner(
                ClusterId cluster,
                MemberId member,
                long boot,
                @Nullable Founding founding,
                boolean isActivated,
                boolean isVoteless,
                long lastSegment,
                long keptFrom,
                SecondPlace secondPlace) {
            this(cluster, member, boot, founding, isActivated, isVoteless, lastSegment, keptFrom, secondPlace, null);
        }

        static Owner of(Identity identity) {
            DurableWatermark forced = identity.forced();
            return new Owner(
                    identity.cluster(),
                    identity.self(),
                    identity.boot(),
                    identity.founding(),
                    identity.activated(),
                    identity.voteless(),
                    identity.lastSegment(),
                    identity.keptFrom(),
                    new SecondPlace(forced.record(), forced.promised(), forced.highestSlot()),
                    identity.history());
        }
    }

    /**
     * The state of the log when the identity file was written. Besides the log itself, that file is the second place
     * that stores the promise.
     *
     * @param record the last record known to be forced, or 0
     * @param promised the promise in force after it
     * @param highestSlot the highest slot of any vote or chosen value up to it
     */
    public record SecondPlace(long record, Ballot promised, long highestSlot) {}

    /** Whether a segment's records were read. */
    public enum Reading {
        READ("read"),
        /** The segment is no longer needed, and startup deletes it. */
        SUPERSEDED("superseded"),
        NOT_READ("not read");

        private final String description;

        Reading(String description) {
            this.description = description;
        }

        @Override
        public String toString() {
            return description;
        }
    }

    /**
     * One segment file.
     *
     * @param file its name
     * @param sequence its number, from 1
     * @param bytes its length
     * @param header the state of its header, such as {@code whole} or {@code header damaged}
     * @param generation number of segments that the reusable file has held, including this one; 0 if unknown
     * @param firstRecord sequence of the first record; 0 if unknown
     * @param lastRecord sequence of the last intact record, or 0
     * @param records number of intact records
     * @param reading whether the records were read
     */
    public record Segment(
            String file,
            long sequence,
            long bytes,
            String header,
            int generation,
            long firstRecord,
            long lastRecord,
            long records,
            Reading reading) {}

    /**
     * The state that results from the records.
     *
     * @param state the state that the node would start with, including its next boot number
     * @param knownChosenMark the recorded commit index. The one in {@code state} is lower if the last chosen slots are
     *     unknown
     * @param highestSlot the highest slot of any vote or chosen value
     * @param lastRecord sequence of the last record
     * @param provenRecord the last record known to be forced; startup writes later ones again
     */
    public record Summary(
            DurableState state, long knownChosenMark, long highestSlot, long lastRecord, long provenRecord) {}

    /**
     * A damaged location.
     *
     * @param place the location, the affected slots and the reason
     * @param label the row of the recovery table, or {@code header damaged} for a segment header
     * @param decision what startup does about it
     */
    public record Damage(JournalDamage place, String label, String decision) {}

    /**
     * The end of the log.
     *
     * @param file name of the last segment
     * @param offset offset after the last record
     * @param trailingBytes number of bytes from there to the end of the file
     * @param isTorn whether these bytes hold an incomplete write, which startup discards
     * @param label the row of the recovery table
     * @param detail a description for operators
     */
    public record End(String file, long offset, long trailingBytes, boolean isTorn, String label, String detail) {}

    /**
     * The reason why startup would refuse the directory.
     *
     * @param kind the category of the failure; null if a read failed
     * @param label the row of the recovery table; null if none applies
     * @param message the file, the offset and the reason
     */
    public record Refusal(
            JournalException.@Nullable Kind kind, @Nullable String label, String message) {}

    /**
     * One intact record.
     *
     * @param file name of its segment
     * @param offset offset of its header
     * @param sequence its number in the log
     * @param type its type, such as {@code accept}
     * @param slot 0 if the type has none
     * @param ballot {@link Ballot#NONE} if the type has none
     * @param promised the promise in force after it
     * @param forcedUpTo the last record that was forced before this one was written
     * @param payloadBytes length of its payload
     */
    public record Line(
            String file,
            long offset,
            long sequence,
            String type,
            long slot,
            Ballot ballot,
            Ballot promised,
            long forcedUpTo,
            int payloadBytes) {}

    /** Receives events during an inspection, on the inspecting thread. */
    public interface Listener {

        /**
         * Reports progress, at most twice a second.
         *
         * @param bytesRead number of bytes covered so far
         * @param bytesTotal total length of the segments; the inspection may skip part of it
         */
        default void progress(long bytesRead, long bytesTotal) {}

        /** Reports each intact record, in log order. */
        default void record(Line line) {}

        /** Reports each damaged location, in order with the records. */
        default void damage(Damage damage) {}
    }

    /**
     * Inspects a node's directory. Reads the whole log on the calling thread.
     *
     * @throws IOException if the directory cannot be listed or a file cannot be opened. A failed read is reported as a
     *     {@link #refusal}
     */
    public static InspectedJournal of(Path directory) throws IOException {
        return of(directory, () -> 0, new Listener() {});
    }

    /**
     * Like {@link #of(Path)}, and reports progress, records and damage to the listener.
     *
     * @param nanoClock paces the progress reports; usually {@code System::nanoTime}
     */
    public static InspectedJournal of(Path directory, LongSupplier nanoClock, Listener listener) throws IOException {
        return of(new FileStorage(directory), nanoClock, listener);
    }

    /** Inspects an internal storage. Applications use {@link #of(Path, LongSupplier, Listener)}. */
    public static InspectedJournal of(Storage storage, LongSupplier nanoClock, Listener listener) throws IOException {
        return new Inspector(storage, nanoClock, listener).run();
    }

    /** Returns the file name of a segment. */
    public static String fileOf(long segment) {
        return SegmentHeader.fileName(segment);
    }

    /** Returns the overall result. */
    public Verdict verdict() {
        if (isRunning) {
            return Verdict.RUNNING;
        }
        if (refusal != null) {
            boolean isEmpty = refusal.kind() == JournalException.Kind.NOT_FORMATTED && segments.isEmpty();
            return isEmpty ? Verdict.NO_JOURNAL : Verdict.REFUSED;
        }
        return damageCount > 0 ? Verdict.DAMAGED : Verdict.SOUND;
    }
}
