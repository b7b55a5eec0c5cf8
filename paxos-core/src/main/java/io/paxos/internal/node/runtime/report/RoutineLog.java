// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import io.paxos.internal.node.work.SharedLimits;
import org.slf4j.Logger;

/** Logs starts, ends and new leaders. If thousands of replicas report them at once, the level drops to debug. */
public record RoutineLog(Logger logger, SharedLimits limits) {
    public void log(String format, Object... arguments) {
        if (limits.tryLogRoutine()) {
            logger.info(format, arguments);
        } else {
            logger.debug(format, arguments);
        }
    }
}
