// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.node.driver.RecordLog;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BackgroundVerificationTest {

    @Test
    void theReplayDoesNotWaitForTheVerificationOfASegment() throws Exception {
        RecordLog log = new RecordLog();
        NodeRuntime first = new FaultyParts(1, log, 1).assemble();
        first.start();
        assertTrue(first.awaitReady(30_000));
        long applied = first.status().applied();
        first.close();
        log.append(List.of(new DurableRecord.KnownChosen(applied)));

        FaultyParts parts = new FaultyParts(1, log, 2);
        parts.journal.verification = new CompletableFuture<>();
        NodeRuntime restarted = parts.assemble();
        restarted.start();
        try {
            assertTrue(restarted.awaitReady(10_000));
            assertFalse(parts.journal.isVerified());
        } finally {
            parts.journal.verification.complete(null);
            restarted.close();
        }
        assertEquals(0, parts.failedCalls.get());
    }
}
