// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.model.FoundingId;

/**
 * The part of a handshake message that tells clusters of one name apart.
 *
 * @param founding the sender's cluster; none if its directory is new, or its version is 0.6.0
 * @param insistsOnSecret whether the sender uses plain TCP only for members that have no secret yet
 */
public record Affiliation(FoundingId founding, boolean insistsOnSecret) {
    static final Affiliation NONE = new Affiliation(FoundingId.NONE, false);

    /** Returns whether the two nodes belong to different clusters. */
    boolean excludes(Affiliation other) {
        boolean bothAreFounded = !founding.isNone() && !other.founding.isNone();
        return bothAreFounded && !founding.equals(other.founding);
    }
}
