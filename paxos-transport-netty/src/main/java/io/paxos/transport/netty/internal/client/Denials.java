// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import org.jspecify.annotations.Nullable;

/**
 * Why calls must fail at once. Each text is null unless it applies.
 *
 * @param ofLogin every node refuses the login
 * @param ofLog the calls address a log that does not exist
 * @param ofCommands the user may only read
 * @param ofLoss the cluster has lost what the client has seen. Unlike the others, this failure is transient
 */
public record Denials(
        @Nullable String ofLogin,
        @Nullable String ofLog,
        @Nullable String ofCommands,
        @Nullable String ofLoss) {
    static final Denials NONE = new Denials(null, null, null);

    public Denials(@Nullable String ofLogin, @Nullable String ofLog, @Nullable String ofCommands) {
        this(ofLogin, ofLog, ofCommands, null);
    }

    @Nullable
    String ofAll() {
        return ofLogin != null ? ofLogin : ofLog;
    }

    public Denials withLog(String text) {
        return new Denials(ofLogin, text, ofCommands, ofLoss);
    }

    public Denials withLoss(@Nullable String text) {
        return text == null ? this : new Denials(ofLogin, ofLog, ofCommands, text);
    }
}
