// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Value;
import io.paxos.internal.snapshot.RestoreMark;
import io.paxos.internal.snapshot.SnapshotCopy;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The entries with which a restore changes the times. */
final class RestoreTimingTest {
    private static final long NOW_MICROS = 1_900_000_000_000_000L;
    private static final long HOUR_MILLIS = 3_600_000;
    private static final long AGREED_MILLIS = 5_000;

    private final RestoreTiming timing = new RestoreTiming(NOW_MICROS, warning -> {});

    /** Returns whether the restore of a store with this last commit time writes the entry. */
    private boolean writes(Value entry, long commitMicros) throws IOException {
        var voter = new MemberId(new NodeId(1), new Incarnation(1));
        var members = new Membership(1, List.of(voter), List.of(), new QuorumSystem.Majority(), 8);
        var file = new ByteArrayOutputStream();
        var copy = new SnapshotCopy(
                new SnapshotMeta(new FoundingId(1, 1), members, 100, 0, 0, null, null, 0, 0, FoundingId.NONE),
                file,
                "(memory)");
        OldTimes old = new OldTimes(tables -> {});
        old.onLogEntry(new Batch(0, AGREED_MILLIS, 0, List.of(Command.noOp()), commitMicros).encode());
        timing.append(old, true, copy, 96);
        copy.finish();
        return file.toString(ISO_8859_1).contains(ISO_8859_1.decode(entry.buffer()));
    }

    @Test
    void aBackupDateFromASlowClockEndsNothingEarly() throws IOException {
        timing.useBackupDate(NOW_MICROS / 1_000 - 9 * HOUR_MILLIS);

        assertTrue(writes(Batch.noOp(AGREED_MILLIS + HOUR_MILLIS).encode(), NOW_MICROS - 1_000 * HOUR_MILLIS));
    }

    @Test
    void aCommitTimeInTheFutureDoesNotHideTheAgeOfTheBackup() throws IOException {
        timing.useBackupDate(NOW_MICROS / 1_000 - HOUR_MILLIS);

        assertTrue(writes(Batch.noOp(AGREED_MILLIS + HOUR_MILLIS).encode(), NOW_MICROS + 1_000 * HOUR_MILLIS));
    }

    @Test
    void aGroupKeepsACommitTimeThatItsClusterHasReached() throws IOException {
        Value reset = new RestoreMark(RestoreMark.Kind.RESET_COMMIT_TIME, NOW_MICROS).encode();
        timing.resetsCommitTime = true;
        timing.isGroup = true;
        timing.clusterMicros = NOW_MICROS + 1_000 * HOUR_MILLIS;

        assertFalse(writes(reset, timing.clusterMicros));
        assertTrue(writes(reset, timing.clusterMicros + 1_000 * HOUR_MILLIS));
    }

    @Test
    void onlyAnOldSourceInANewClusterGetsAMarkForItsSessions() throws IOException {
        timing.useBackupDate(NOW_MICROS / 1_000 - 60_000);
        assertFalse(writes(new RestoreMark(RestoreMark.Kind.EXTEND_SESSIONS, 60_000).encode(), 0));

        Value mark = Value.of(HexFormat.of().parseHex("fffe" + "00".repeat(18) + "000000000036ee80"));
        timing.useBackupDate(NOW_MICROS / 1_000 - HOUR_MILLIS);
        assertTrue(writes(mark, 0));
        timing.isOfSameCluster = true;
        assertFalse(writes(mark, 0));
    }

    @Test
    void aHiddenCommitTimeIsResetOnRequestButInAGroupOnlyWithEvidence() throws IOException {
        Value reset = new RestoreMark(RestoreMark.Kind.RESET_COMMIT_TIME, NOW_MICROS).encode();
        timing.resetsCommitTime = true;
        assertTrue(writes(reset, 0));
        assertFalse(writes(reset, NOW_MICROS));

        timing.isGroup = true;
        assertFalse(writes(reset, 0));
        timing.useBackupDate(NOW_MICROS / 1_000 + HOUR_MILLIS);
        assertTrue(writes(reset, 0));
    }
}
