// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.apply.SnapshotInterval;
import io.paxos.internal.node.event.EventManifest;
import io.paxos.internal.node.event.EventManifest.EventFile;
import io.paxos.internal.storage.Crc32c;
import io.paxos.model.FoundingId;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes the files {@code log-index}, {@code log-holds} and {@code log-interval}. See
 * {@code docs/reference/log-format.md}. The decoders throw an {@link IOException} for any content that the encoders
 * cannot produce.
 */
public final class LogFileFormat {
    private static final byte[] INDEX_MAGIC = "PAXOSIDX".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] HOLDS_MAGIC = "PAXOSHLD".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] INTERVAL_MAGIC = "PAXOSITV".getBytes(StandardCharsets.US_ASCII);
    private static final short VERSION = 1;

    /** The version of an index that ends with an {@link EventManifest}. */
    private static final short VERSION_WITH_EVENTS = 2;

    /** Like {@link #VERSION_WITH_EVENTS}, and each note has a commit time. */
    private static final short VERSION_WITH_TIMES = 3;

    private static final int HEADER_BYTES = 8 + 2;

    private LogFileFormat() {}

    /** The content of the file {@code log-index}. */
    record StoredIndex(LogIndex index, EventManifest events) {}

    static ByteBuffer encodeIndex(FoundingId founding, StoredIndex stored) {
        LogIndex index = stored.index;
        List<LogIndex.Note> notes = index.notes();
        boolean hasTimes = hasCommitTimes(notes);
        boolean hasEvents = hasTimes || !stored.events.equals(EventManifest.EMPTY);
        FieldBuffer out = begin(INDEX_MAGIC, hasTimes ? VERSION_WITH_TIMES : hasEvents ? VERSION_WITH_EVENTS : VERSION);
        out.putFounding(founding).putLong(index.start()).putInt(notes.size());
        for (LogIndex.Note note : notes) {
            out.putLong(note.slot()).putInt(note.firstSkipped()).putInt(note.skippedCount());
            out.putLong(note.agreedTimeMillis());
            if (hasTimes) {
                out.putLong(note.commitMicros());
            }
        }
        out.putInt(index.samples().size());
        for (LogIndex.Sample sample : index.samples()) {
            out.putLong(sample.slot()).putLong(sample.bytes()).putLong(sample.agreedTimeMillis());
        }
        if (hasEvents) {
            out.putLong(stored.events.start()).putInt(stored.events.files().size());
            for (EventFile file : stored.events.files()) {
                out.putLong(file.firstSlot()).putLong(file.lastSlot()).putLong(file.bytes());
            }
        }
        return finish(out);
    }

    private static boolean hasCommitTimes(List<LogIndex.Note> notes) {
        return notes.stream().anyMatch(note -> note.commitMicros() != 0);
    }

    static StoredIndex decodeIndex(ByteBuffer file, FoundingId founding) throws IOException {
        ByteBuffer in = bodyOf(file, INDEX_MAGIC, VERSION_WITH_TIMES);
        short version = file.getShort(INDEX_MAGIC.length);
        boolean hasTimes = version == VERSION_WITH_TIMES;
        try {
            checkIo(new FoundingId(in.getLong(), in.getLong()).equals(founding), "it belongs to another cluster");
            long start = in.getLong();
            checkIo(start >= 0, "its start is negative");
            LogIndex index = LogIndex.of(start, readNotes(in, start, hasTimes), readSamples(in));
            EventManifest events = version == VERSION ? EventManifest.EMPTY : readEvents(in);
            checkIo(hasTimes == hasCommitTimes(index.notes()), "its notes have no commit time");
            checkIo(
                    version != VERSION_WITH_EVENTS || !events.equals(EventManifest.EMPTY),
                    "its list of events is empty");
            checkIo(!in.hasRemaining(), "bytes are left over");
            return new StoredIndex(index, events);
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            throw new IOException("it is malformed", malformed);
        }
    }

    private static List<LogIndex.Note> readNotes(ByteBuffer in, long start, boolean hasTimes) throws IOException {
        List<LogIndex.Note> notes = new ArrayList<>();
        long previousSlot = start;
        for (long left = Integer.toUnsignedLong(in.getInt()); left > 0; left--) {
            var note = new LogIndex.Note(
                    in.getLong(), in.getInt(), in.getInt(), in.getLong(), hasTimes ? in.getLong() : 0);
            AllowedRange.require("commit time", note.commitMicros(), 0, CommitTimes.MICROS_MAX);
            checkIo(note.slot() > start && note.slot() >= previousSlot, "its notes are out of order");
            AllowedRange.require("first skipped command", note.firstSkipped(), 0, Batch.COMMANDS_MAX);
            AllowedRange.require("skipped commands", note.skippedCount(), 0, Batch.COMMANDS_MAX);
            notes.add(note);
            previousSlot = note.slot();
        }
        return notes;
    }

    private static List<LogIndex.Sample> readSamples(ByteBuffer in) throws IOException {
        List<LogIndex.Sample> samples = new ArrayList<>();
        long previousSlot = -1;
        for (long left = Integer.toUnsignedLong(in.getInt()); left > 0; left--) {
            var sample = new LogIndex.Sample(in.getLong(), in.getLong(), in.getLong());
            checkIo(sample.slot() > previousSlot, "its samples are out of order");
            samples.add(sample);
            previousSlot = sample.slot();
        }
        return samples;
    }

    private static EventManifest readEvents(ByteBuffer in) throws IOException {
        long start = in.getLong();
        List<EventFile> files = new ArrayList<>();
        for (long left = Integer.toUnsignedLong(in.getInt()); left > 0; left--) {
            files.add(new EventFile(in.getLong(), in.getLong(), in.getLong()));
        }
        return new EventManifest(start, files);
    }

    public static ByteBuffer encodeHolds(SortedMap<HoldName, Long> holds) {
        FieldBuffer out = begin(HOLDS_MAGIC, VERSION).putShort(holds.size());
        holds.forEach((name, slot) -> out.putByte(name.text().length())
                .putRaw(name.text().getBytes(StandardCharsets.US_ASCII))
                .putLong(slot));
        return finish(out);
    }

    public static SortedMap<HoldName, Long> decodeHolds(ByteBuffer file) throws IOException {
        ByteBuffer in = bodyOf(file, HOLDS_MAGIC, VERSION);
        TreeMap<HoldName, Long> holds = new TreeMap<>();
        try {
            for (int left = Short.toUnsignedInt(in.getShort()); left > 0; left--) {
                byte[] text = new byte[Byte.toUnsignedInt(in.get())];
                in.get(text);
                HoldName name = new HoldName(new String(text, StandardCharsets.US_ASCII));
                checkIo(holds.isEmpty() || holds.lastKey().compareTo(name) < 0, "its names are out of order");
                holds.put(name, AllowedRange.require("slot", in.getLong(), 1, Long.MAX_VALUE));
            }
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            throw new IOException("it is malformed", malformed);
        }
        checkIo(!in.hasRemaining(), "bytes are left over");
        return holds;
    }

    static ByteBuffer encodeInterval(SnapshotInterval interval) {
        FieldBuffer out = begin(INTERVAL_MAGIC, VERSION).putLong(interval.coveredSlot());
        return finish(
                out.putLong(interval.startSlot()).putLong(interval.endSlot()).putLong(interval.bytes()));
    }

    static SnapshotInterval decodeInterval(ByteBuffer file) throws IOException {
        ByteBuffer in = bodyOf(file, INTERVAL_MAGIC, VERSION);
        checkIo(in.remaining() == 4 * Long.BYTES, "its length is wrong");
        try {
            return new SnapshotInterval(in.getLong(), in.getLong(), in.getLong(), in.getLong());
        } catch (IllegalArgumentException malformed) {
            throw new IOException("it is malformed", malformed);
        }
    }

    private static FieldBuffer begin(byte[] magic, short version) {
        return FieldBuffer.empty().putRaw(magic).putShort(version);
    }

    private static ByteBuffer finish(FieldBuffer out) {
        ByteBuffer content = ByteBuffer.wrap(out.toArray());
        return ByteBuffer.wrap(
                out.putInt(Crc32c.of(content, 0, content.limit())).toArray());
    }

    /** Checks the header and the checksum, and returns the bytes between them. */
    private static ByteBuffer bodyOf(ByteBuffer file, byte[] magic, short versionMax) throws IOException {
        int end = file.limit() - 4;
        checkIo(end >= HEADER_BYTES && file.getInt(end) == Crc32c.of(file, 0, end), "its checksum is wrong");
        checkIo(file.slice(0, magic.length).equals(ByteBuffer.wrap(magic)), "it is another kind of file");
        short version = file.getShort(magic.length);
        checkIo(version >= VERSION && version <= versionMax, "its version is unknown to this release");
        return file.slice(HEADER_BYTES, end - HEADER_BYTES);
    }
}
