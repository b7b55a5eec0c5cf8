// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;

/**
 * The result of bootstrapping a cluster: its unique id and its initial membership. It never changes.
 *
 * @param id never {@link FoundingId#NONE}
 * @param membership the initial membership, which names the data directory ({@link Incarnation}) of every voter
 */
public record Founding(FoundingId id, Membership membership) {

    public Founding {
        checkArgument(!id.isNone(), "founding: the id is none");
    }

    /** Returns whether a restore has created the log. Since release 0.5.0, only a restore sets the highest bit. */
    public static boolean isOfRestore(FoundingId id) {
        return id.high() < 0;
    }
}
