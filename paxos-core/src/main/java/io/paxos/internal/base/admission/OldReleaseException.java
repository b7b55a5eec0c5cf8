// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.admission;

/** The state machine is older than the agreed release. The replica stops before it sees any newer data. */
public final class OldReleaseException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private OldReleaseException(int own, int agreed) {
        super("the state machine has release " + own + ", but the cluster has agreed on release " + agreed
                + ". Start this member with release " + agreed + " or a later one, and keep its directory");
    }

    public static void requireRelease(int own, int agreed) {
        if (agreed > 1 && own < agreed) {
            throw new OldReleaseException(own, agreed);
        }
    }
}
