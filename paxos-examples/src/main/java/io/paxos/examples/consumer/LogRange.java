// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.consumer;

import io.paxos.LogReader;
import io.paxos.PaxosException;
import io.paxos.internal.base.ThrowingSupplier;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.model.Slots;
import io.paxos.model.Position;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import picocli.CommandLine.Option;

/** The options that select the entries of {@code log tail} and {@code log copy}. */
final class LogRange {

    private static final Logger LOG = Loggers.of(LogRange.class);

    private static final Position NEVER = new Position(Slots.MAX, 0);
    private static final long RETRY_MILLIS = 1_000;

    @Option(names = "--from", paramLabel = "POSITION", descriptionKey = "log-range.from")
    private LogStart from = reader -> reader.first().join();

    @Option(names = {"-f", "--follow"})
    private boolean follows;

    boolean follows() {
        return follows;
    }

    /** Returns the position of the first read. */
    Position start(LogReader reader) throws InterruptedException {
        return call(() -> from.resolve(reader));
    }

    /** Like {@link #start}, for a child that is older than the command. A position names no entry there. */
    Position startOfChild(LogReader child) throws InterruptedException {
        return from.equals(LogStart.END)
                ? start(child)
                : call(() -> child.first().join());
    }

    /** Returns the result of the request. With {@code --follow}, repeats it after each transient failure. */
    <T> T call(ThrowingSupplier<T, InterruptedException> request) throws InterruptedException {
        while (true) {
            try {
                return request.get();
            } catch (PaxosException | CompletionException failure) {
                if (!follows || !LogReader.canRetry(failure)) {
                    throw failure;
                }
                LOG.warn(
                        "cannot read the log, retrying: {}",
                        Futures.causeOf(failure).getMessage());
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            }
        }
    }

    /** Returns the position at which reading stops. With {@code --follow}, the log never reaches it. */
    Position end(LogReader reader) {
        return follows ? NEVER : reader.end().join();
    }
}
