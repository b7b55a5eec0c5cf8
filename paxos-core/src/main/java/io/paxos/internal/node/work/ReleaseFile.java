// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.base.admission.ReleaseMemory;
import io.paxos.internal.base.admission.ReleaseMemory.Seen;
import io.paxos.internal.storage.Crc32c;
import io.paxos.internal.storage.SmallFiles;
import io.paxos.internal.storage.Storage;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps a {@link ReleaseMemory} in the file {@value #NAME} of a node or a host. If the file is lost or outdated, a
 * command may be refused, or a member may stop at a rise. No state differs.
 */
public final class ReleaseFile {
    public static final String NAME = "releases";

    /** {@code PAXOSREL} in ASCII. */
    private static final long MAGIC = 0x5041_584F_5352_454CL;

    private static final int VERSION = 1;
    private static final int BYTES_MAX = 1 << 20;

    private final Storage directory;
    private final String cluster;
    private final ReleaseMemory memory;

    private volatile boolean isChanged;

    /** @param cluster the name of the cluster. The file of another cluster is ignored */
    public ReleaseFile(Storage directory, String cluster, ReleaseMemory memory) {
        this.directory = directory;
        this.cluster = cluster;
        this.memory = memory;
    }

    /**
     * Fills the memory from the file, if there is one.
     *
     * @param onChange runs when {@link #storeChanges} has work, and must not block
     * @param warnings receives the reason why the file is ignored
     */
    public void load(Runnable onChange, Consumer<String> warnings) {
        List<Seen> stored = List.of();
        try {
            if (directory.status(NAME) != null) {
                stored = decode(SmallFiles.read(directory, NAME, BYTES_MAX), cluster);
            }
        } catch (IOException unusable) {
            warnings.accept("ignores the file " + NAME + ", and asks the members again: " + unusable.getMessage());
        }
        memory.restore(stored, () -> {
            isChanged = true;
            onChange.run();
        });
    }

    /** Replaces the file durably, if the memory has changed. Only one thread at a time may call this. */
    public void storeChanges() throws IOException {
        if (!isChanged) {
            return;
        }
        isChanged = false; // This precedes the read of the memory, so no change is missed.
        try {
            SmallFiles.replace(directory, NAME, encode(memory.all(), cluster));
            directory.force();
        } catch (IOException failed) {
            isChanged = true;
            throw failed;
        }
    }

    static ByteBuffer encode(List<Seen> reports, String cluster) {
        FieldBuffer out = FieldBuffer.empty().putLong(MAGIC).putByte(VERSION).putText(cluster);
        out.putList(
                reports,
                seen -> out.putInt(seen.member().number())
                        .putInt(seen.ownRelease())
                        .putInt(seen.release())
                        .putInt(seen.automaticMax())
                        .putBoolean(true)); // The member knows rises. Version 0.6.0 reads this flag.
        ByteBuffer file = ByteBuffer.wrap(out.putInt(0).toArray());
        int end = file.limit() - Integer.BYTES;
        return file.putInt(end, Crc32c.of(file, 0, end));
    }

    static List<Seen> decode(ByteBuffer file, String cluster) throws IOException {
        int start = Long.BYTES + 1;
        int end = file.limit() - Integer.BYTES;
        checkIo(
                end >= start && file.getLong(0) == MAGIC && file.getInt(end) == Crc32c.of(file, 0, end),
                "its checksum is wrong");
        checkIo(file.get(Long.BYTES) == VERSION, "its version is unknown to this library");
        try {
            return FieldBuffer.read(file.slice(start, end - start), in -> {
                boolean isOwn = in.getText().equals(cluster);
                List<Seen> reports = in.getList(() -> {
                    var seen = new Seen(new NodeId(in.getInt()), in.getInt(), in.getInt(), in.getInt());
                    in.getBoolean(); // Only version 0.6.0 uses the flag.
                    return seen;
                });
                return isOwn ? reports : List.of();
            });
        } catch (MalformedFrameException malformed) {
            throw new IOException("its content is malformed", malformed);
        }
    }
}
