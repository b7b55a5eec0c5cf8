// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.node.JournalTasks;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the old segments that the start has skipped, and then ends its thread. On the read thread, each segment
 * would delay the replay, catch-up and holds.
 */
final class SegmentVerifier {

    private static final Logger LOG = LoggerFactory.getLogger(SegmentVerifier.class);

    private SegmentVerifier() {}

    static void run(JournalTasks journal, StopSignal stop) throws IOException {
        while (!journal.isVerified() && !stop.isRequested()) {
            ShortageRetry.run(
                    stop,
                    () -> journal.verifyNextSegment(damage -> LOG.warn("damage in the retained log: {}", damage)));
        }
    }
}
