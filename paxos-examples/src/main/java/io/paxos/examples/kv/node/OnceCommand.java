// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.paxos.examples.kv.store.KvCommand;
import io.paxos.internal.base.AllowedRange;

/**
 * A write that takes effect at most once, even if the client repeats it: {@code ONCE client sequence command}.
 *
 * @param user the user that the name belongs to
 * @param client the client's name, decoded as ISO-8859-1: 1 to {@link #CLIENT_CHARS_MAX} characters
 * @param sequence the client's number for the command, from 1 and without gaps
 * @param command the write
 */
public record OnceCommand(String user, String client, long sequence, KvCommand command) {

    /** Maximum length of a client's name. */
    public static final int CLIENT_CHARS_MAX = 256;

    /** The highest sequence number. */
    public static final long SEQUENCE_MAX = 1L << 62;

    public OnceCommand {
        if (client.isEmpty() || client.length() > CLIENT_CHARS_MAX) {
            throw new IllegalArgumentException("client: a name of " + client.length()
                    + " bytes is outside the allowed range 1.." + CLIENT_CHARS_MAX);
        }
        AllowedRange.require("sequence", sequence, 1, SEQUENCE_MAX);
        if (command.operation().isRead()) {
            throw new IllegalArgumentException("command: " + command.operation() + " only reads");
        }
    }

    public OnceCommand withUser(String name) {
        return new OnceCommand(name, client, sequence, command);
    }
}
