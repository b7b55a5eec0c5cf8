// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.node.driver.member.AutoJoin;
import io.paxos.internal.storage.Crc32c;
import io.paxos.internal.storage.SmallFiles;
import io.paxos.internal.storage.Storage;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps the {@link AutoJoin#joiningLearners} in the file {@value #NAME}. If all voters lose it, an abandoned learner
 * stays until an operator removes it. One thread at a time may use this class.
 */
public final class JoinsFile {
    static final String NAME = "joins";

    /** {@code PAXOSJOI} in ASCII. */
    private static final long MAGIC = 0x5041_584F_534A_4F49L;

    private static final int VERSION = 1;
    private static final int BYTES_MAX = 1 << 16;

    private final Storage directory;
    private final AutoJoin joins;
    private Map<NodeId, Long> stored;

    /** Reads the file. The driver must not have run yet. */
    public JoinsFile(Storage directory, AutoJoin joins) {
        this.directory = directory;
        this.joins = joins;
        this.stored = read(directory);
        joins.restoreJoiningLearners(stored);
    }

    private static Map<NodeId, Long> read(Storage directory) {
        try {
            return directory.status(NAME) == null ? Map.of() : decode(SmallFiles.read(directory, NAME, BYTES_MAX));
        } catch (IOException damaged) {
            return Map.of(); // The other voters have the same file, and the health names a silent learner.
        }
    }

    /** Replaces the file durably, if the learners have changed. */
    public void storeChanges() throws IOException {
        Map<NodeId, Long> latest = joins.joiningLearners();
        if (!latest.equals(stored)) {
            SmallFiles.replace(directory, NAME, encode(latest));
            directory.force();
            stored = latest;
        }
    }

    static ByteBuffer encode(Map<NodeId, Long> learners) {
        FieldBuffer out = FieldBuffer.empty().putLong(MAGIC).putByte(VERSION);
        out.putList(
                List.copyOf(new TreeMap<>(learners).entrySet()),
                each -> out.putInt(each.getKey().number()).putLong(each.getValue()));
        ByteBuffer file = ByteBuffer.wrap(out.putInt(0).toArray());
        int end = file.limit() - Integer.BYTES;
        return file.putInt(end, Crc32c.of(file, 0, end));
    }

    static Map<NodeId, Long> decode(ByteBuffer file) throws IOException {
        int start = Long.BYTES + 1;
        int end = file.limit() - Integer.BYTES;
        checkIo(
                end >= start && file.getLong(0) == MAGIC && file.getInt(end) == Crc32c.of(file, 0, end),
                "its checksum is wrong");
        checkIo(file.get(Long.BYTES) == VERSION, "its version is unknown to this library");
        try {
            Map<NodeId, Long> learners = new TreeMap<>();
            FieldBuffer.read(
                            file.slice(start, end - start),
                            in -> in.getList(() -> Map.entry(new NodeId(in.getInt()), in.getLong())))
                    .forEach(each -> learners.put(each.getKey(), each.getValue()));
            return learners;
        } catch (MalformedFrameException malformed) {
            throw new IOException("its content is malformed", malformed);
        }
    }
}
