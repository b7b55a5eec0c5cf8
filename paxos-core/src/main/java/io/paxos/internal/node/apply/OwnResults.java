// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.session.SessionResult;

/** Bounds the memory for the results of the node's own session. The applying thread calls it within a slot. */
public interface OwnResults {

    /** Returns what the command's caller gets. The session table keeps the original. */
    SessionResult admit(SessionResult result);

    /** Brings the results to the driver before the next report. It may wait briefly. */
    void send(EarlyResults early);
}
