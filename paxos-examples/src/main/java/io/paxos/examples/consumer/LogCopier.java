// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.consumer;

import io.paxos.LogPage;
import io.paxos.LogReader;
import io.paxos.PaxosException;
import io.paxos.model.Position;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies each entry of the log into a file exactly once, despite crashes of the nodes and of this process. */
public final class LogCopier {

    private static final Logger LOG = LoggerFactory.getLogger(LogCopier.class);
    private static final long RETRY_MILLIS = 500;

    private final LogReader reader;
    private final String name;
    private final CopyFile file;

    /** Creates a copier whose hold has the given name. Each copy needs its own name. */
    public LogCopier(LogReader reader, String name, CopyFile file) {
        this.reader = reader;
        this.name = name;
        this.file = file;
    }

    /**
     * Copies at least the entries before {@code end}, and retries transient failures. The hold remains afterwards.
     *
     * @param start the position at which a new file begins
     * @throws PaxosException if a failure is not transient, such as a trimmed position
     */
    public void copy(Position start, Position end) throws IOException, InterruptedException {
        while (true) {
            try {
                if (file.next().isEmpty()) {
                    storeStart(start);
                }
                copyPages(end);
                return;
            } catch (CompletionException wrapper) {
                pauseOrThrow(wrapper.getCause() instanceof RuntimeException cause ? cause : wrapper);
            } catch (PaxosException failure) {
                pauseOrThrow(failure);
            }
        }
    }

    /** A restart must not choose a later start, because the entries in between would be missing. */
    private void storeStart(Position start) throws IOException, InterruptedException {
        reader.readAndWait(start, Duration.ZERO); // fails if the position is trimmed or beyond the end
        reader.hold(name, start).join();
        file.append(List.of(), start);
    }

    private void copyPages(Position end) throws IOException, InterruptedException {
        Position from = file.next().orElseThrow();
        reader.hold(name, from).join();
        while (from.compareTo(end) < 0) {
            LogPage page = reader.readAndWait(from, Duration.ofSeconds(1));
            file.append(page.entries(), page.next()); // atomic and durable, so each entry counts once
            from = page.next();
            reader.hold(name, from).join(); // only now may the nodes trim the page
        }
    }

    private void pauseOrThrow(RuntimeException failure) throws InterruptedException {
        if (!(failure instanceof PaxosException known && known.isTransient())) {
            throw failure;
        }
        LOG.warn("{}: cannot read the log, retrying: {}", name, failure.getMessage());
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
    }
}
