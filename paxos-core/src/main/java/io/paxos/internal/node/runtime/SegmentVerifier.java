// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.health.CallTimer;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.node.event.EventLog;
import io.paxos.internal.node.work.JournalTasks;
import java.io.IOException;
import org.slf4j.Logger;

/**
 * Verifies the old segments and events that the start has skipped, and then ends. As part of the read task, each
 * file would delay the replay, catch-up and holds.
 */
final class SegmentVerifier implements SerialTask {
    private static final Logger LOG = Loggers.of(SegmentVerifier.class);

    private final BatchQueue<Void> queue = new BatchQueue<>();
    private final JournalTasks journal;
    private final EventLog events;
    private final StopSignal stop;
    private final TaskHealth health;

    SegmentVerifier(JournalTasks journal, EventLog events, StopSignal stop, TaskHealth health) {
        this.events = events;
        this.health = health;
        this.journal = journal;
        this.stop = stop;
    }

    @Override
    public BatchQueue<?> queue() {
        return queue;
    }

    @Override
    public long begin() {
        return journal.isVerified() && events.isVerified() ? DONE : 0;
    }

    @Override
    public long runOnce() throws IOException {
        CallTimer.Calls calls = health.begin(MonitoredTask.FILE_READ);
        try {
            ShortageRetry.run(stop, this::verifyNext);
        } finally {
            calls.end();
        }
        return journal.isVerified() && events.isVerified() ? DONE : 0;
    }

    private void verifyNext() throws IOException {
        if (journal.isVerified()) {
            events.verifyNext();
        } else {
            journal.verifyNextSegment(damage -> LOG.warn("damage in the retained log: {}", damage));
        }
    }
}
