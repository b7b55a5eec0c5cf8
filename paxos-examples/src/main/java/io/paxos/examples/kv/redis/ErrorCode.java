// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import java.util.stream.Stream;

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

    /** Returns the code of an encoded reply. */
    public static ErrorCode of(byte[] reply) {
        if (reply.length == 0 || reply[0] != '-') {
            return OTHER;
        }
        String word = OptionParser.text(reply).substring(1).split("[ \r]", 2)[0];
        return Stream.of(values())
                .filter(code -> code.name().equals(word))
                .findFirst()
                .orElse(OTHER);
    }

    /** Returns whether another node may get a request that one node has failed with this code. */
    public boolean allowsRepeat(boolean isIdempotent) {
        return switch (this) {
            case TRYAGAIN, CLOSING, FAILED -> true;
            case UNKNOWN -> isIdempotent;
            case LOADING, APPLIED, OTHER -> false;
        };
    }
}
