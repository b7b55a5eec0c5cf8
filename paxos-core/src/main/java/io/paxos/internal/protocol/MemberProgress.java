// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.model.NodeId;

/**
 * A member's progress, as one replica sees it.
 *
 * @param node the member
 * @param knownChosen the commit index that the member last reported
 * @param silentMillis the age of that report
 */
public record MemberProgress(NodeId node, long knownChosen, long silentMillis) {}
