// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.SessionId;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Encodes skips for the log, and for the tables of a snapshot.
 *
 * <pre>
 *   skip     slot u64 | index u32 | check u32 | length u32 | reason, UTF-8
 *   command  own slot u64 | skip
 *   section  -20 i32 | length u32 | count u32 | skip × count
 * </pre>
 */
public final class SkipCodec {

    /** Earlier releases refuse it as an unknown session table. */
    private static final int MARKER = -20;

    private SkipCodec() {}

    /** Returns the command that decides the skip, provided that it becomes the first command of this slot. */
    public static Command commandFor(long slot, Skip skip) {
        byte[] payload = write(skip, FieldBuffer.empty().putLong(slot)).toArray();
        return new Command(Command.Kind.SKIP, SessionId.NONE, 0, 0, 0, payload);
    }

    /** Returns the skip that the slot decides, or null. Decodes only a batch that begins with such a command. */
    public static @Nullable Skip decidedIn(Proposal chosen) {
        boolean mayDecide = chosen.value().length() > Batch.HEADER_BYTES + Command.OVERHEAD_BYTES
                && chosen.value().buffer().get(Batch.HEADER_BYTES) == Command.Kind.SKIP.code();
        return mayDecide ? decidedBy(Batch.decode(chosen.value()).commands().get(0), chosen.slot()) : null;
    }

    /** Returns the skip of a {@code SKIP} that is the first command of this slot, or null if it names another slot. */
    public static @Nullable Skip decidedBy(Command first, long slot) {
        return FieldBuffer.<@Nullable Skip>read(ByteBuffer.wrap(first.payload()), in -> {
            long ownSlot = in.getLong();
            Skip skip = read(in);
            return ownSlot == slot ? skip : null;
        });
    }

    static FieldBuffer write(Skip skip, FieldBuffer out) {
        return out.putPosition(skip.position()).putInt(skip.check()).putText(skip.reason());
    }

    static Skip read(FieldBuffer in) {
        return new Skip(in.getPosition(), in.getInt(), in.getText());
    }

    public static byte[] encode(List<Skip> skips) {
        FieldBuffer out = FieldBuffer.empty();
        return out.putList(skips, skip -> write(skip, out)).toArray();
    }

    public static List<Skip> decode(ByteBuffer bytes) throws IOException {
        return readAll(bytes, in -> in.getList(() -> read(in)));
    }

    static <T> T readAll(ByteBuffer bytes, Function<FieldBuffer, T> reader) throws IOException {
        try {
            return FieldBuffer.read(bytes, reader);
        } catch (MalformedFrameException malformed) {
            throw new IOException("a record of a failed or skipped command is malformed", malformed);
        }
    }

    /** Writes nothing for an empty list. */
    public static void writeSection(List<Skip> skips, DataOutput out) throws IOException {
        if (!skips.isEmpty()) {
            TableSection.write(MARKER, encode(skips), out);
        }
    }

    /** Reads the section at the buffer's position. Returns an empty list if there is none. */
    public static List<Skip> readSection(ByteBuffer in) throws IOException {
        ByteBuffer section = TableSection.read(MARKER, in);
        return section == null ? List.of() : decode(section);
    }
}
