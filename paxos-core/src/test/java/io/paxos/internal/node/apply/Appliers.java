// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.group.GroupRules;
import io.paxos.model.SessionId;

/** Creates the {@link LogApplier} of a lone log, with its rules. */
public final class Appliers {
    private Appliers() {}

    public static LogApplier of(Application application, SessionId ownSession, long ownBoot) {
        return of(application, ownSession, ownBoot, StateDigest.EVERY_SLOTS);
    }

    public static LogApplier of(Application application, SessionId ownSession, long ownBoot, long digestSlots) {
        return new LogApplier(application, new GroupRules(application), ownSession, ownBoot, digestSlots);
    }

    /** Lets the log continue after a slot with this commit time, without applying anything. */
    public static void skipTo(LogApplier log, long slot, long commitMicros) {
        log.state().tables().commitMicros = commitMicros;
        log.snapshots().continueAfter(slot, 0);
    }
}
