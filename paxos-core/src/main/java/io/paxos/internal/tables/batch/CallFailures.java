// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import io.paxos.Outcome;
import io.paxos.PaxosException;

/** Creates the exceptions that tables share with ordinary commands. */
public final class CallFailures {
    private CallFailures() {}

    /** Returns the exception that {@code submit} reports for an outcome other than {@link Outcome.Done}. */
    public static PaxosException of(Outcome outcome) {
        try {
            outcome.resultOrThrow();
        } catch (PaxosException failure) {
            return failure;
        }
        throw new IllegalArgumentException(outcome + " is no failure");
    }

    /** Returns whether an update should run again after this refusal. */
    static boolean isTransient(Outcome.Reason reason) {
        return switch (reason) {
            case NO_LEADER, OVERLOADED, SESSION_EXPIRED, LOST -> true;
            case TOO_LARGE, CLOSED, FAILED, INVALID -> false;
        };
    }

    /** Returns the bytes, or refuses them as too large. The subject begins the message. */
    public static byte[] requireSize(String subject, byte[] bytes, int bytesMax) {
        if (bytes.length > bytesMax) {
            String detail = subject + " has " + bytes.length + " bytes, but the limit is " + bytesMax;
            throw refusal(Outcome.Reason.TOO_LARGE, detail);
        }
        return bytes;
    }

    /** Returns the exception for a refusal. */
    public static PaxosException refusal(Outcome.Reason reason, String detail) {
        return of(new Outcome.Refused(reason, detail));
    }
}
