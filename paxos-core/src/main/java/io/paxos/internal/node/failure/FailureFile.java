// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.message.Skip;
import io.paxos.internal.storage.Crc32c;
import io.paxos.internal.storage.SmallFiles;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of the file {@value #NAME}. A replica that has never met a failed command has no such file. If there are
 * many skips, {@link FailureStore} moves the older ones into <em>archives</em>, which are files of the same format.
 *
 * @param failure the replica's last failure, until it applies that slot again
 * @param skips the decided skips. A replay needs each before it reaches the slot that decides it
 * @param promises the calls that a lagging replica of version 0.6 has promised not to try. No new ones are added
 */
public record FailureFile(@Nullable ApplyFailure failure, List<Skip> skips, List<Skip> promises) {

    public static final String NAME = "failed-commands";
    public static final FailureFile EMPTY = new FailureFile(null, List.of());

    /** The name of an archive is this text and a number. */
    static final String ARCHIVE_PREFIX = NAME + "-";

    /** {@code PAXOSBAD} in ASCII. */
    private static final long MAGIC = 0x5041_584F_5342_4144L;

    /** A file of this version has no promises and no archives. */
    private static final int FIRST_VERSION = 1;

    /** A file of this version can have promises and archives. */
    private static final int VERSION = 2;

    public FailureFile {
        skips = List.copyOf(skips);
        promises = List.copyOf(promises);
    }

    public FailureFile(@Nullable ApplyFailure failure, List<Skip> skips) {
        this(failure, skips, List.of());
    }

    /**
     * Reads the file and its archives. Returns {@link #EMPTY} for a missing file. Throws for a damaged one, because it
     * can hold a promise.
     */
    public static FailureFile readFrom(Storage directory) throws IOException {
        return FailureStore.open(directory).content();
    }

    /** Reads only the failure. Unlike {@link #readFrom}, this also works while the node deletes archives. */
    public static @Nullable ApplyFailure readFailureFrom(Storage directory) throws IOException {
        return read(directory, NAME).failure;
    }

    static FailureFile read(Storage directory, String name) throws IOException {
        if (directory.status(name) == null) {
            return EMPTY;
        }
        ByteBuffer content = SmallFiles.read(directory, name, Integer.MAX_VALUE);
        try {
            return decode(content);
        } catch (IOException damaged) {
            throw new IOException(
                    "the file " + name + " in " + directory + " is unusable: " + damaged.getMessage()
                            + ". Delete it once the other members serve again",
                    damaged);
        }
    }

    /** Replaces the file durably. Deletes it if there is nothing to store. */
    public void writeTo(Storage directory) throws IOException {
        writeTo(directory, NAME, false);
    }

    void writeTo(Storage directory, String name, boolean hasArchives) throws IOException {
        if (hasArchives || !equals(EMPTY)) {
            SmallFiles.replace(directory, name, encode(hasArchives));
        } else if (directory.status(name) != null) {
            directory.delete(name);
        }
        directory.force();
    }

    ByteBuffer encode() {
        return encode(false);
    }

    private ByteBuffer encode(boolean hasArchives) {
        int version = hasArchives || !promises.isEmpty() ? VERSION : FIRST_VERSION;
        FieldBuffer out = FieldBuffer.empty().putLong(MAGIC).putByte(version);
        out.putList(skips, skip -> SkipCodec.write(skip, out)).putOptional(failure, each -> write(each, out));
        if (version == VERSION) {
            out.putList(promises, call -> SkipCodec.write(call, out));
        }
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
        int version = file.get(Long.BYTES);
        checkIo(version == FIRST_VERSION || version == VERSION, "its version is unknown to this release");
        return SkipCodec.readAll(file.slice(start, end - start), in -> {
            List<Skip> skips = in.getList(() -> SkipCodec.read(in));
            ApplyFailure failure = in.getOptional(() -> readFailure(in));
            return new FailureFile(
                    failure, skips, version == VERSION ? in.getList(() -> SkipCodec.read(in)) : List.of());
        });
    }

    private static ApplyFailure readFailure(FieldBuffer in) {
        var call = new FailedCall(
                SkipCodec.read(in), in.getConstant(FailedCall.Kind.values()), in.getList(in::getBytes), in.getText());
        return new ApplyFailure(call, in.getInt(), in.getCommand(), in.getBoolean(), in.getBoolean());
    }
}
