// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.storage.ResourceShortageException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** Repeats a read while its file cannot be opened for lack of file descriptors. Blocks the calling thread. */
final class ShortageRetry {

    private static final Logger LOG = Loggers.of(ShortageRetry.class);
    private static final long RETRY_MILLIS = 100;

    private ShortageRetry() {}

    /**
     * Returns when the read has succeeded or the node stops. Any other failure of the read is thrown.
     *
     * @param read must be safe to repeat, so it must change nothing until it has opened all its files
     */
    static void run(StopSignal stop, ThrowingRunnable<IOException> read) throws IOException {
        boolean warned = false;
        while (!stop.isRequested()) {
            try {
                read.run();
                return;
            } catch (IOException failed) {
                if (!(failed instanceof ResourceShortageException
                        || failed.getCause() instanceof ResourceShortageException)) {
                    throw failed;
                }
                if (!warned) {
                    warned = true;
                    LOG.warn("a read waits until its file can be opened: {}. Check ulimit -n", failed.getMessage());
                }
            }
            stop.pause(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
        }
    }
}
