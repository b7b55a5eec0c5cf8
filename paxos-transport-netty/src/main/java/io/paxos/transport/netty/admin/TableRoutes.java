// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.RunningServers;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;

/**
 * Passes the queries and updates of {@code paxos-kv table} to the tables of this node. All need the secret, because
 * rows are the application's data. No method blocks.
 *
 * <pre>
 *   LINEARIZABLE query  or  LOCAL query      answered with the slot and the answer
 *   UPDATE command description               answered with the slot and the result
 * </pre>
 *
 * Bytes are in Base64. The description is text for the audit log.
 */
final class TableRoutes {
    private static final Logger AUDIT = Loggers.of("io.paxos.audit");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int DESCRIPTION_CHARS_MAX = 500;

    private TableRoutes() {}

    /** @throws IllegalArgumentException if the request is malformed */
    static CompletableFuture<HttpReply> answer(AdminSubject subject, String body, String client) {
        PaxosNode node = subject.node();
        if (!(subject instanceof AttachedNode)
                || !RunningServers.of(node).machineServices().hasTables()) {
            return HttpReply.text("409 Conflict", "ERR this server has no tables")
                    .now();
        }
        String[] words = body.strip().split(" ", 3);
        checkArgument(words.length >= 2, "expected LINEARIZABLE, LOCAL or UPDATE, and bytes in Base64");
        byte[] bytes = Base64.getDecoder().decode(words[1]);
        return switch (words[0]) {
            case "LINEARIZABLE" -> {
                AUDIT.info("{}: {} reads tables", node.node(), client);
                yield query(node, ReadLevel.LINEARIZABLE, bytes);
            }
            case "LOCAL" -> query(node, ReadLevel.LOCAL, bytes);
            case "UPDATE" -> update(node, bytes, words.length > 2 ? words[2] : "", client);
            default -> throw new IllegalArgumentException("expected LINEARIZABLE, LOCAL or UPDATE");
        };
    }

    private static CompletableFuture<HttpReply> query(PaxosNode node, ReadLevel level, byte[] query) {
        return node.query(level, query, TIMEOUT).handle((result, failure) -> {
            if (failure == null) {
                return replyOf(result.slot(), result.value());
            }
            Throwable cause = Futures.causeOf(failure);
            return cause instanceof PaxosException
                    ? HttpReply.unavailable("TRYAGAIN " + cause.getMessage())
                    : HttpReply.text("400 Bad Request", "ERR INVALID " + cause.getMessage());
        });
    }

    private static CompletableFuture<HttpReply> update(PaxosNode node, byte[] command, String text, String client) {
        Optional<String> refusal = Optional.ofNullable(
                        RunningServers.of(node).machineServices().refusalOfClient(command))
                .or(() -> RunningServers.of(node).gateway.validate(command));
        if (refusal.isPresent()) {
            return HttpReply.text("409 Conflict", "ERR " + refusal.get()).now();
        }
        String description = PlainText.oneLine(text.substring(0, Math.min(text.length(), DESCRIPTION_CHARS_MAX)));
        AUDIT.info("{}: {} requests an update of tables: {}", node.node(), client, description);
        return node.execute(command, TIMEOUT).thenApply(outcome -> switch (outcome) {
            case Outcome.Done done -> {
                boolean hasCommitted = RunningServers.of(node).machineServices().hasWritten(command, done.result());
                long slot = done.position().slot();
                String effect = hasCommitted ? "has committed" : "has had no effect";
                AUDIT.info("the update of {} {} in slot {}", client, effect, slot);
                yield replyOf(slot, done.result());
            }
            case Outcome.Refused refused -> {
                AUDIT.info("the update of {} was refused: {}", client, refused.detail());
                yield HttpReply.unavailable("TRYAGAIN " + refused.detail());
            }
            default -> {
                AUDIT.info("the update of {} has an unknown outcome", client);
                yield HttpReply.text("504 Gateway Timeout", "UNKNOWN the log has not answered in time");
            }
        });
    }

    private static HttpReply replyOf(long slot, byte[] bytes) {
        return HttpReply.text("200 OK", slot + " " + Base64.getEncoder().encodeToString(bytes));
    }
}
