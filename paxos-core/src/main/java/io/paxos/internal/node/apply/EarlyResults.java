// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.session.SessionResult;
import java.util.List;

/**
 * Results of the node's own session that cannot wait for the next {@link AppliedReport}. One slot can produce more
 * results than fit into the heap. The components mean the same as in that report.
 */
public record EarlyResults(List<SessionResult> results, boolean superseded, long ownProcessId) {}
