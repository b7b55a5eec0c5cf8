// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.message.Skip;
import io.paxos.storage.Crc32c;
import io.paxos.storage.SmallFiles;
import io.paxos.storage.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of the file {@value #NAME}. A replica whose state machine has never thrown has no such file.
 *
 * @param failure the replica's last failure, until it applies that slot again
 * @param skips the decided skips. A replay needs each before it reaches the slot that decides it
 */
public record FailureFile(@Nullable ApplyFailure failure, List<Skip> skips) {

    public static final String NAME = "failed-commands";
    public static final FailureFile EMPTY = new FailureFile(null, List.of());

    /** {@code PAXOSBAD} in ASCII. */
    private static final long MAGIC = 0x5041_584F_5342_4144L;

    private static final int VERSION = 1;

    public FailureFile {
        skips = List.copyOf(skips);
    }

    /** Returns {@link #EMPTY} for a missing file. Throws for a damaged one, because it can hold a promise. */
    public static FailureFile readFrom(Storage directory) throws IOException {
        if (directory.status(NAME) == null) {
            return EMPTY;
        }
        ByteBuffer content = SmallFiles.read(directory, NAME, Integer.MAX_VALUE);
        try {
            return decode(content);
        } catch (IOException damaged) {
            throw new IOException(
                    "the file " + NAME + " in " + directory + " is unusable: " + damaged.getMessage()
                            + ". Delete it once the other members serve again",
                    damaged);
        }
    }

    /** Replaces the file durably. Deletes it if there is nothing to store. */
    public void writeTo(Storage directory) throws IOException {
        if (failure != null || !skips.isEmpty()) {
            SmallFiles.replace(directory, NAME, encode());
        } else if (directory.status(NAME) != null) {
            directory.delete(NAME);
        }
        directory.force();
    }

    ByteBuffer encode() {
        FieldBuffer out = FieldBuffer.empty().putLong(MAGIC).putByte(VERSION);
        out.putList(skips, skip -> SkipCodec.write(skip, out)).putOptional(failure, each -> write(each, out));
        ByteBuffer file = ByteBuffer.wrap(out.putInt(0).toArray());
        int end = file.limit() - Integer.BYTES;
        return file.putInt(end, Crc32c.of(file, 0, end));
    }

    private static void write(ApplyFailure failure, FieldBuffer out) {
        FailedCall call = failure.call();
        SkipCodec.write(call.skip(), out)
                .putConstant(call.kind())
                .putList(call.commands(), out::putBytes)
                .putText(call.exceptionType())
                .putInt(failure.checksum())
                .putCommand(failure.origin());
        out.putBoolean(failure.isNew()).putBoolean(failure.isReported());
    }

    static FailureFile decode(ByteBuffer file) throws IOException {
        int end = file.limit() - Integer.BYTES;
        int start = Long.BYTES + 1;
        if (end < start || file.getLong(0) != MAGIC || file.getInt(end) != Crc32c.of(file, 0, end)) {
            throw new IOException("its checksum is wrong");
        }
        checkIo(file.get(Long.BYTES) == VERSION, "its version is unknown to this release");
        return SkipCodec.readAll(file.slice(start, end - start), in -> {
            List<Skip> skips = in.getList(() -> SkipCodec.read(in));
            return new FailureFile(in.getOptional(() -> readFailure(in)), skips);
        });
    }

    private static ApplyFailure readFailure(FieldBuffer in) {
        var call = new FailedCall(
                SkipCodec.read(in), in.getConstant(FailedCall.Kind.values()), in.getList(in::getBytes), in.getText());
        return new ApplyFailure(call, in.getInt(), in.getCommand(), in.getBoolean(), in.getBoolean());
    }
}
