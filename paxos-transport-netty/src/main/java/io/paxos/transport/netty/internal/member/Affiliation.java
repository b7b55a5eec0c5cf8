// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.model.FoundingId;

/**
 * The part of a handshake message that tells clusters of one name apart.
 *
 * @param founding the sender's cluster; none if its directory is new, or its version is 0.6.0
 * @param isOnlyVoter whether the sender must meet other foundings, to detect a rival cluster
 * @param insistsOnSecret whether the sender uses plain TCP only for members that have no secret yet
 */
public record Affiliation(FoundingId founding, boolean isOnlyVoter, boolean insistsOnSecret) {
    static final Affiliation NONE = new Affiliation(FoundingId.NONE, false, false);

    /** Returns whether the two nodes belong to different clusters, and have nothing to learn from each other. */
    boolean excludes(Affiliation other) {
        boolean bothAreFounded = !founding.isNone() && !other.founding.isNone();
        return bothAreFounded && !founding.equals(other.founding) && !isOnlyVoter && !other.isOnlyVoter;
    }
}
