// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin.member;

/**
 * The answer to a request for a change.
 *
 * @param text one line. Unless the change is done, it begins with a word for programs, such as {@code ERR}
 */
public record MemberReply(Kind kind, String text) {

    /** The answer of a node that knows no membership. */
    public static final MemberReply NOT_A_MEMBER =
            new MemberReply(Kind.UNAVAILABLE, "TRYAGAIN this node belongs to no cluster yet; ask a current member");

    /** The answer of a host to a request that only a cluster with one log supports. */
    public static final MemberReply HAS_GROUPS =
            new MemberReply(Kind.REFUSED, "ERR INVALID this cluster has groups; use the commands host and group");

    static final MemberReply REMOVED =
            new MemberReply(Kind.UNAVAILABLE, "CLOSING this node was removed from the cluster; ask a current member");

    /** The outcomes of a request. */
    public enum Kind {
        /** The change is complete. */
        DONE,
        /** The change will never take effect. */
        REFUSED,
        /** The change may still take effect. */
        OPEN,
        /** This node has not submitted the change. */
        UNAVAILABLE
    }
}
