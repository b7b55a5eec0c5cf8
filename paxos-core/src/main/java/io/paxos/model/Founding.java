// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

/**
 * The result of bootstrapping a cluster: its unique id and its initial membership. It never changes.
 *
 * @param id never {@link FoundingId#NONE}
 * @param membership the initial membership, which names the data directory ({@link Incarnation}) of every voter
 */
public record Founding(FoundingId id, Membership membership) {

    public Founding {
        if (id.isNone()) {
            throw new IllegalArgumentException("founding: the id is none");
        }
    }
}
