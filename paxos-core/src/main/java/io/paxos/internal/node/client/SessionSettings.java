// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

/**
 * Limits and timeouts of a {@link ClientSession}.
 *
 * @param commandsMax maximum number of commands in flight
 * @param bytesMax maximum sum of their payload bytes
 * @param sessionTimeoutMillis the session expires if the log applies none of its commands for this long, measured by
 *     the timestamps in the log
 * @param answerMillis how long the client waits for any answer before it resends
 */
public record SessionSettings(int commandsMax, int bytesMax, long sessionTimeoutMillis, int answerMillis) {

    /** Returns how often an idle session is renewed: three times within its timeout. */
    long keepAliveMillis() {
        return sessionTimeoutMillis / 3;
    }
}
