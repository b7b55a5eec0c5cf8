// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.consumer;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.LogReader;
import io.paxos.LogTrimmedException;
import io.paxos.PaxosException;
import io.paxos.consumer.ConsumerPosition;
import io.paxos.consumer.LogConsumer;
import io.paxos.consumer.PageStore;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.base.log.Loggers;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Copies each entry of the log into a file exactly once, despite crashes of the nodes and of this process.
 *
 * @param name the name of the hold; each copy needs its own
 * @param awaitsMembers whether to retry a trimmed position while a member that may have it is unreachable
 */
public record LogCopier(LogReader reader, String name, CopyFile file, boolean awaitsMembers) {
    private static final Logger LOG = Loggers.of(LogCopier.class);
    private static final long RETRY_MILLIS = 500;

    /** The consumer's view of the file. The file's lock excludes a second consumer. */
    private final class FilePages implements PageStore {
        /** A failed write ends the copy, because the file must be opened again. */
        private final CompletableFuture<Void> failure = new CompletableFuture<>();

        @Override
        public Optional<ConsumerPosition> position(int group) {
            return file.next().map(next -> new ConsumerPosition(file.logId().orElseThrow(), next));
        }

        @Override
        public void store(int group, List<Entry> entries, Optional<ConsumerPosition> previous, ConsumerPosition next)
                throws IOException {
            checkIo(!failure.isDone(), "an earlier write has failed");
            try {
                file.append(entries, next.next()); // atomic and durable, so each entry counts once
            } catch (IOException | RuntimeException thrown) {
                failure.completeExceptionally(thrown);
                throw thrown;
            }
        }
    }

    /**
     * Copies at least the entries before {@code end}, and retries transient failures. The hold remains afterwards.
     *
     * @param start the position at which a new file begins
     * @throws PaxosException if a retry cannot help, as for a trimmed position or a file of another log
     */
    public void copy(Position start, Position end) throws IOException, InterruptedException {
        while (true) {
            try {
                if (file.next().isEmpty()) {
                    storeStart(start);
                }
                consume(end);
                return;
            } catch (RuntimeException failure) {
                pauseOrThrow(failure);
            }
        }
    }

    /** A consumer begins at its stored position. A restart must not choose a later one, and so miss entries. */
    private void storeStart(Position start) throws IOException, InterruptedException {
        Futures.awaitIo(reader.hold(name, start)); // fails if the position is trimmed or beyond the end
        file.begin(Futures.awaitIo(reader.logId()), start);
    }

    @SuppressWarnings("try") // A failed write closes the consumer early.
    private void consume(Position end) throws IOException, InterruptedException {
        FilePages pages = new FilePages();
        try (LogConsumer consumer = LogConsumer.ofLog(name, reader, pages)) {
            var outcome = CompletableFuture.anyOf(pages.failure, consumer.ended(), consumer.reached(0, end));
            var _ = pages.failure.whenComplete((never, thrown) -> consumer.close()); // before it retries
            Futures.awaitIo(outcome);
        }
    }

    private void pauseOrThrow(RuntimeException failure) throws InterruptedException {
        boolean mayExistElsewhere = failure instanceof LogTrimmedException trimmed
                && !trimmed.uncheckedMembers().isEmpty();
        if (!LogReader.canRetry(failure) && !(awaitsMembers && mayExistElsewhere)) {
            throw failure;
        }
        LOG.warn("{}: cannot read the log, retrying: {}", name, failure.getMessage());
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
    }
}
