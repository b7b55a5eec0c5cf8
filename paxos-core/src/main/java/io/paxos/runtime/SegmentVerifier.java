// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.node.JournalTasks;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the old segments that the start has skipped, and then ends. As part of the read task, each segment would
 * delay the replay, catch-up and holds.
 */
final class SegmentVerifier implements SerialTask {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentVerifier.class);

    private final BatchQueue<Void> queue = new BatchQueue<>();
    private final JournalTasks journal;
    private final StopSignal stop;

    SegmentVerifier(JournalTasks journal, StopSignal stop) {
        this.journal = journal;
        this.stop = stop;
    }

    @Override
    public BatchQueue<?> queue() {
        return queue;
    }

    @Override
    public long begin() {
        return journal.isVerified() ? DONE : 0;
    }

    @Override
    public long runOnce() throws IOException {
        ShortageRetry.run(
                stop, () -> journal.verifyNextSegment(damage -> LOG.warn("damage in the retained log: {}", damage)));
        return journal.isVerified() ? DONE : 0;
    }
}
