// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.host.HostJournals;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** The thread that writes a host log. It runs neither a core nor the application, so no group can stall it. */
public final class HostLogWriter {
    private static final Logger LOG = Loggers.of(HostLogWriter.class);
    private static final long CLOSE_SECONDS_MAX = 10;

    private final String host;
    private final HostJournals journals;
    private final Lane lane;
    private final Runnable writeBatch;

    public HostLogWriter(String host, HostJournals journals, Consumer<Throwable> onFailure) {
        this.host = host;
        this.journals = journals;
        this.lane = new Lane("paxos-" + host + "-hostlog", Lane.NEITHER_BORROWS_NOR_LENDS, onFailure);
        this.writeBatch = () -> journals.log().takeBatch().run();
    }

    /** Writes a batch, after the calling thread's pass. */
    public void wake() {
        lane.execute(writeBatch);
    }

    /** Settles and closes the log. Stops waiting if the disk hangs. */
    public void close() {
        var closing = new FutureTask<>(journals::close);
        lane.execute(closing);
        lane.close();
        try {
            closing.get(CLOSE_SECONDS_MAX, TimeUnit.SECONDS).forEach(this::warn);
        } catch (ExecutionException | TimeoutException | InterruptedException failed) {
            warn(failed.toString()); // The shutdown must continue, and an interrupt would close its files.
        }
    }

    private void warn(String reason) {
        LOG.warn("{}: the host log is not settled. Run journal settle before a rollback: {}", host, reason);
    }
}
