// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

/** The first word of an error reply, as far as the server itself acts on it. The words after it may change freely. */
public enum ErrorCode {
    LOADING,
    TRYAGAIN,
    CLOSING,
    FAILED,
    UNKNOWN,
    APPLIED,
    /** Any other code, or a reply that is no error. */
    OTHER;

    private static final ErrorCode[] ALL = values();

    /** Returns the code of an encoded reply. */
    public static ErrorCode of(byte[] reply) {
        if (reply.length > 0 && reply[0] == '-') {
            for (ErrorCode code : ALL) {
                if (code.isFirstWordOf(reply)) {
                    return code;
                }
            }
        }
        return OTHER;
    }

    /** Returns whether another node may get a request that one node has failed with this code. */
    public boolean allowsRepeat(boolean isIdempotent) {
        return switch (this) {
            case TRYAGAIN, CLOSING, FAILED -> true;
            case UNKNOWN -> isIdempotent;
            case LOADING, APPLIED, OTHER -> false;
        };
    }

    private boolean isFirstWordOf(byte[] error) {
        int end = 1 + name().length();
        if (error.length <= end || (error[end] != ' ' && error[end] != '\r')) {
            return false;
        }
        for (int i = 1; i < end; i++) {
            if (error[i] != name().charAt(i - 1)) {
                return false;
            }
        }
        return true;
    }
}
