// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.resp;

/**
 * The beginnings of errors that have only the code {@code ERR}, as in Redis. The commands of every release recognize
 * them by these words, so the words are part of the protocol and must not change.
 */
public final class FixedErrors {
    public static final String UNKNOWN_COMMAND = "ERR unknown command";
    public static final String NO_PASSWORDS = "ERR AUTH called";
    public static final String TOO_MANY_CLIENTS = "ERR max number of clients reached";
    public static final String NEEDS_TLS = "ERR this port requires TLS";
    public static final String SAVE_IN_PROGRESS = "ERR Background save already in progress";

    private FixedErrors() {}

    /** Returns whether the encoded reply is that error. */
    public static boolean matches(String reply, String error) {
        return reply.startsWith("-" + error);
    }
}
