// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.UnknownOutcomeException;
import io.paxos.internal.base.jvm.CommandFuture;
import io.paxos.internal.facade.Timeouts;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.failure.SkipRequest;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Passes an operator's skip to the node, and maps its outcome. */
public final class CommandSkips {

    private CommandSkips() {}

    /** Implements {@code PaxosNode.skipCommand}. */
    public static CompletableFuture<@Nullable Void> skip(
            RunningNode node, Position position, String checksum, SkipRequest.Scope scope) {
        Objects.requireNonNull(position, "position");
        if (!checksum.matches("[0-9a-fA-F]{8}")) {
            throw new IllegalArgumentException("checksum: expected the eight hexadecimal digits of the failed command");
        }
        long timeoutMillis = Timeouts.millisOf(node.configuration().submitTimeout());
        CompletableFuture<@Nullable Void> skipped = new CommandFuture<>();
        var _ = node.runtime()
                .changes()
                .<SkipRequest.Outcome>request((driver, completion) ->
                        driver.failures().skip(new SkipRequest(position, checksum, scope, timeoutMillis, completion)))
                .thenAccept(outcome -> complete(skipped, outcome.orElse(SkipRequest.Outcome.STOPPED)));
        return skipped;
    }

    private static void complete(CompletableFuture<@Nullable Void> skipped, SkipRequest.Outcome outcome) {
        switch (outcome.result()) {
            case SKIPPED -> skipped.complete(null);
            case REFUSED ->
                skipped.completeExceptionally(
                        new IllegalStateException("the command is not skipped: " + outcome.detail()));
            case UNKNOWN ->
                skipped.completeExceptionally(new UnknownOutcomeException(
                        "the command may be skipped or not: " + outcome.detail() + ". Repeat the request",
                        SessionId.NONE,
                        0,
                        CommandOutcome.SEQUENCE_UNKNOWN));
        }
    }
}
