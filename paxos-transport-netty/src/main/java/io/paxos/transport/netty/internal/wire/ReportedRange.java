// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.HashSlotRange;
import java.util.List;

/**
 * The hash slots that a log still owns, according to the fences that a client has received. They never grow.
 *
 * <p>Each fence costs a session. So the client follows no key outside them into that log, and the endpoint rejects such
 * a key as invalid. The endpoint cannot use its own range, because a client with older routes needs the fence.
 */
public record ReportedRange(HashSlotRange owned) {

    /** The range before the first fence. */
    public static final ReportedRange ALL = new ReportedRange(HashSlotRange.ALL);

    /** Returns the range after these results of one session. No result follows a fence. */
    public ReportedRange after(List<SessionResult> results) {
        SessionResult last = results.isEmpty() ? null : results.get(results.size() - 1);
        if (last == null || last.status() != SessionResult.Status.KEY_MOVED) {
            return this;
        }
        HashSlotRange reported = GroupRange.decode(last.result()).owned();
        return owned.encloses(reported) ? new ReportedRange(reported) : this;
    }
}
