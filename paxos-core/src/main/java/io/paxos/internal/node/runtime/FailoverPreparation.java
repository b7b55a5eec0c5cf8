// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.Preloading;
import io.paxos.internal.base.admission.CommandRules;
import io.paxos.internal.node.client.SessionAdmission;
import io.paxos.internal.node.runtime.report.SessionMeter;
import io.paxos.internal.node.runtime.request.ClientSessions;
import io.paxos.internal.node.work.ElectionRehearsal;
import io.paxos.internal.protocol.Notice;
import java.util.concurrent.atomic.AtomicBoolean;

/** Loads and links the code of a failover, once per process. Thread-safe. */
final class FailoverPreparation {
    private static final AtomicBoolean HAS_BEGUN = new AtomicBoolean();

    private FailoverPreparation() {}

    static void runOnce() {
        if (!HAS_BEGUN.getAndSet(true)) {
            var unused = ElectionRehearsal.play();
            Preloading.of(
                    Notice.class, CommandRules.class, ClientSessions.class, SessionMeter.class, SessionAdmission.class);
        }
    }
}
