// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.tables.state.UpdateVerdict.Kind;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CompactRequestsTest {
    private static final long HOUR_MILLIS = 3_600_000;

    private final TableReplica replica = new TableReplica(1 << 30);

    private List<Kind> apply(long quotaBytes, long timeMillis, List<UpdateRecord> updates) {
        var sender = new BatchSender(1, quotaBytes, HOUR_MILLIS);
        StateCapture state = replica.capture();
        replica.discard(state);
        return SampleBatches.apply(replica, new UpdateBatch(sender, state.version(), List.of(), updates), timeMillis);
    }

    private static List<UpdateRecord> requests(int from, int count) {
        return IntStream.range(from, from + count)
                .mapToObj(SampleBatches::request)
                .toList();
    }

    private static UpdateRecord row(int bytes) {
        var write = new UpdateRecord.Write(SampleBatches.row(1), new byte[bytes]);
        return new UpdateRecord(false, List.of(), List.of(), List.of(write), List.of());
    }

    @Test
    void theQuotaOf256MibHoldsFiftyRequestsPerSecondBeyondTheFirstHour() {
        long quotaBytes = 51_904_512;
        for (int seconds = 0; seconds < 5_000; seconds += 10) {
            assertEquals(
                    Collections.nCopies(500, Kind.COMMITTED),
                    apply(quotaBytes, seconds * 1_000L, requests(seconds * 50, 500)));
        }

        StateCapture state = replica.capture();
        assertTrue(IntStream.range(250_000 - 180_000, 250_000)
                .allMatch(number -> state.get(SampleBatches.requestKey(number)) != null));
    }

    @Test
    void aRequestOutlastsItsRetentionUntilARowNeedsItsSpace() {
        apply(10_000, 0, requests(0, 30));
        apply(10_000, 100 * HOUR_MILLIS, List.of(row(10)));
        assertEquals(30 * 126, replica.usage().requestBytes());

        assertEquals(List.of(Kind.COMMITTED), apply(10_000, 100 * HOUR_MILLIS, List.of(row(9_000))));

        assertEquals(0, replica.usage().requestBytes());
    }

    @Test
    void aRequestNeverGivesWayWithinItsRetention() {
        apply(10_000, 0, requests(0, 30));

        assertEquals(List.of(Kind.FULL), apply(10_000, HOUR_MILLIS - 1, List.of(row(9_000))));

        assertEquals(30 * 126, replica.usage().requestBytes());
    }

    @Test
    void aDelayedBatchCannotRepeatARequestThatHasGivenWay() {
        apply(10_000, 0, requests(0, 1));
        assertNotNull(replica.capture().get(SampleBatches.requestKey(0)));
        apply(10_000, HOUR_MILLIS, List.of(row(9_000)));
        assertNull(replica.capture().get(SampleBatches.requestKey(0)));

        assertEquals(
                List.of(Kind.LOST),
                SampleBatches.apply(replica, SampleBatches.batch(1, 0, SampleBatches.request(0)), HOUR_MILLIS));
    }
}
