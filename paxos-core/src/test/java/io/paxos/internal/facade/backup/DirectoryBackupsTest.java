// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Backup;
import io.paxos.RestoreReport;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.base.GroupSections;
import io.paxos.internal.group.exchange.ExchangeLimits;
import io.paxos.internal.group.exchange.ExchangeTables;
import io.paxos.internal.model.Membership;
import io.paxos.internal.snapshot.SnapshotCopy;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The restore of a group stops its replicas only after it has written the new directory. So that step must refuse. */
class DirectoryBackupsTest {
    private static final NodeId NODE = new NodeId(1);
    private static final byte[] RANGE =
            GroupRange.settled(3, new HashSlotRange(5, 9)).encodeSection();

    @TempDir
    Path directory;

    @Test
    void aRestoreRefusesTablesOfTheExchangeThatNoReplicaCanLoad() throws IOException {
        byte[] exchange = new ExchangeTables(77, ExchangeLimits.STANDARD).encodeSection();
        assertEquals(100, restore("intact", exchange).lastSlot());

        Arrays.fill(exchange, GroupSections.EXCHANGE_HEADER_BYTES, exchange.length, (byte) -1);
        String refusal = assertThrows(IOException.class, () -> restore("malformed", exchange))
                .getMessage();

        assertTrue(refusal.startsWith("the source is malformed, or a later release wrote it: "), refusal);
    }

    /** Restores a backup with these tables, and with valid checksums. */
    private RestoreReport restore(String name, byte[] exchange) throws IOException {
        var voter = new MemberId(NODE, new Incarnation(1));
        var members = new Membership(1, List.of(voter), List.of(), new QuorumSystem.Majority(), 8);
        var meta = new SnapshotMeta(
                new FoundingId(1, 1), members, 100, 0, 0, null, new ClusterId("old"), 100, 0, FoundingId.NONE);
        Path file = directory.resolve(name + ".backup");
        try (OutputStream out = Files.newOutputStream(file)) {
            var copy = new SnapshotCopy(meta, out, name);
            copy.appendTables(ByteBuffer.allocate(RANGE.length + exchange.length)
                    .put(RANGE)
                    .put(exchange)
                    .array());
            copy.finish();
        }
        return Backup.restore(file, directory.resolve(name), new ClusterId("new"), NODE);
    }
}
