// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a session: the numbered commands of one node or client, each of which takes effect at most once. The id of
 * a node's session derives from its member id.
 *
 * @param owner the node number for a node's session; 0 for a remote client
 * @param tag for a node's session, the random id ({@link Incarnation}) of its data directory; for a client, a number
 *     that is unique in the cluster
 */
public record SessionId(long owner, long tag) implements Comparable<SessionId> {

    /** The id of commands without a session, such as no-ops. */
    public static final SessionId NONE = new SessionId(0, 0);

    /** The session that a node keeps for the commands submitted through it. */
    public static SessionId ofNode(MemberId member) {
        return new SessionId(member.node().number(), member.incarnation().bits());
    }

    /** Whether this is the session of a node that runs as a witness. A client's tag can have any bits. */
    public boolean isOfWitness() {
        return owner != 0 && new Incarnation(tag).isWitness();
    }

    public boolean isNone() {
        return owner == 0 && tag == 0;
    }

    @Override
    public int compareTo(SessionId other) {
        int byOwner = Long.compare(owner, other.owner);
        return byOwner != 0 ? byOwner : Long.compare(tag, other.tag);
    }

    @Override
    public String toString() {
        return isNone() ? "none" : owner + "/" + HexFormat.of().toHexDigits(tag);
    }

    // Written by hand, because the generated method is measurably slower on Java 17.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SessionId that && owner == that.owner && tag == that.tag;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(owner) + Long.hashCode(tag);
    }
}
