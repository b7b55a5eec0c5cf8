// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.consumer;

import io.paxos.LogPage;
import io.paxos.LogReader;
import io.paxos.LogTrimmedException;
import io.paxos.PaxosException;
import io.paxos.model.NodeId;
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
    private final boolean awaitsMembers;

    /**
     * Creates a copier whose hold has the given name. Each copy needs its own name.
     *
     * @param awaitsMembers whether to retry a trimmed position while a member that may have it is unreachable
     */
    public LogCopier(LogReader reader, String name, CopyFile file, boolean awaitsMembers) {
        this.reader = reader;
        this.name = name;
        this.file = file;
        this.awaitsMembers = awaitsMembers;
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
                copyPages(end);
                return;
            } catch (RuntimeException failure) {
                pauseOrThrow(failure);
            }
        }
    }

    /** A restart must not choose a later start, because the entries in between would be missing. */
    private void storeStart(Position start) throws IOException {
        reader.hold(name, start).join(); // fails if the position is trimmed or beyond the end
        file.begin(reader.logId().join(), start);
    }

    private void copyPages(Position end) throws IOException, InterruptedException {
        reader.requireLog(file.logId().orElseThrow()).join();
        Position from = file.next().orElseThrow();
        warnAbout(reader.hold(name, from).join().missed());
        while (from.compareTo(end) < 0) {
            LogPage page = reader.readAndWait(from, Duration.ofSeconds(1));
            file.append(page.entries(), page.next()); // atomic and durable, so each entry counts once
            from = page.next();
            reader.hold(name, from).join(); // only now may the nodes trim the page
        }
    }

    private void warnAbout(List<NodeId> missed) {
        if (!missed.isEmpty()) {
            LOG.warn("{}: the hold has not reached {}, which may trim entries that the copy lacks", name, missed);
        }
    }

    private void pauseOrThrow(RuntimeException failure) throws InterruptedException {
        RuntimeException cause =
                failure instanceof CompletionException && failure.getCause() instanceof RuntimeException wrapped
                        ? wrapped
                        : failure;
        boolean mayExistElsewhere = cause instanceof LogTrimmedException trimmed
                && !trimmed.uncheckedMembers().isEmpty();
        if (!LogReader.canRetry(cause) && !(awaitsMembers && mayExistElsewhere)) {
            throw cause;
        }
        LOG.warn("{}: cannot read the log, retrying: {}", name, cause.getMessage());
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
    }
}
