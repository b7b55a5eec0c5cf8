// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.ClassPreloader;
import io.paxos.internal.base.admission.CommandRules;
import io.paxos.internal.node.client.SessionAdmission;
import io.paxos.internal.node.runtime.report.SessionMeter;
import io.paxos.internal.node.runtime.request.ClientSessions;
import io.paxos.internal.node.work.ElectionRehearsal;
import io.paxos.internal.protocol.Notice;
import java.util.concurrent.atomic.AtomicBoolean;

/** The code that a failover needs. A process loads and links it once, at the start of its first node. Thread-safe. */
final class FailoverCode {
    private static final AtomicBoolean HAS_BEGUN = new AtomicBoolean();

    private FailoverCode() {}

    static void prepareOnce() {
        if (!HAS_BEGUN.getAndSet(true)) {
            var _ = ElectionRehearsal.play();
            ClassPreloader.load(
                    Notice.class, CommandRules.class, ClientSessions.class, SessionMeter.class, SessionAdmission.class);
        }
    }
}
