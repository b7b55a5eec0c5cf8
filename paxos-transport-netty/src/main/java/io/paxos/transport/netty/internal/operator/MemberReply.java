// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import io.paxos.internal.base.PlainText;
import io.paxos.internal.base.admission.RefusalTexts;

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

    /** The answer of a node to a request that only a cluster with groups supports. */
    public static final MemberReply HAS_ONE_LOG =
            new MemberReply(Kind.REFUSED, "ERR INVALID " + RefusalTexts.hasOneLog());

    static final MemberReply REMOVED =
            new MemberReply(Kind.UNAVAILABLE, "CLOSING this node was removed from the cluster; ask a current member");

    static MemberReply done(String text) {
        return of(Kind.DONE, text);
    }

    /** The goal is stored, and the cluster works towards it. */
    static MemberReply pending(String text) {
        return of(Kind.OPEN, "PENDING " + text);
    }

    /** The goal is stored, but the cluster probably cannot reach it until an operator acts. */
    static MemberReply blocked(String text) {
        return of(Kind.OPEN, "BLOCKED " + text);
    }

    /** The request has changed nothing. */
    static MemberReply invalid(String text) {
        return of(Kind.REFUSED, "ERR INVALID " + text);
    }

    /** The work has ended without reaching its goal. */
    static MemberReply failed(String text) {
        return of(Kind.REFUSED, "ERR FAILED " + text);
    }

    /** Keeps the text on one line, because it may quote a path or an exception. */
    static MemberReply of(Kind kind, String text) {
        return new MemberReply(kind, PlainText.oneLine(text));
    }

    boolean isInProgress() {
        return text.startsWith("PENDING ") || text.startsWith("BLOCKED ");
    }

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
