// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.node.SharedLimits;
import org.slf4j.Logger;

/** Logs starts, ends and new leaders. If thousands of replicas report them at once, the level drops to debug. */
record RoutineLog(Logger logger, SharedLimits limits) {
    void log(String format, Object... arguments) {
        if (limits.tryLogRoutine()) {
            logger.info(format, arguments);
        } else {
            logger.debug(format, arguments);
        }
    }
}
