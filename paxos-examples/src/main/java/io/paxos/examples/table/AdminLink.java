// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.examples.admin.AdminClient;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.facade.MemberLink;
import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reaches the tables of a running node through its admin port. Each call blocks. */
final class AdminLink implements MemberLink {
    private final AdminClient client;
    private final String secret;
    private String description = "";

    AdminLink(AdminClient client, String secret) {
        this.client = client;
        this.secret = secret;
    }

    /** Sets the text that the node's audit log gets for the following updates. */
    void describeUpdates(String text) {
        description = PlainText.oneLine(text);
    }

    @Override
    public MemberQueries toOneMember() {
        return (level, query, _) -> {
            String verb = level.equals(ReadLevel.LOCAL) ? "LOCAL" : "LINEARIZABLE";
            try {
                AdminClient.AdminReply reply = post(verb, query, "");
                return reply.isSuccess()
                        ? CompletableFuture.completedFuture(resultOf(reply))
                        : CompletableFuture.failedFuture(CallFailures.of(failureOf(reply)));
            } catch (IOException failed) {
                return CompletableFuture.failedFuture(new UncheckedIOException(failed));
            }
        };
    }

    @Override
    public Outcome executeAndWait(byte[] command, Duration timeout) {
        try {
            AdminClient.AdminReply reply = post("UPDATE", command, " " + description);
            if (!reply.isSuccess()) {
                return failureOf(reply);
            }
            ReadResult<byte[]> result = resultOf(reply);
            return new Outcome.Done(result.value(), new Position(result.slot(), 0));
        } catch (IOException failed) {
            return new Outcome.Unknown(Optional.empty(), String.valueOf(failed.getMessage()));
        }
    }

    private AdminClient.AdminReply post(String verb, byte[] bytes, String end) throws IOException {
        try {
            return client.post("/tables", verb + " " + Base64.getEncoder().encodeToString(bytes) + end, secret);
        } catch (IOException failed) {
            throw new IOException(client.server() + ": " + FailureText.of(failed), failed);
        }
    }

    private static ReadResult<byte[]> resultOf(AdminClient.AdminReply reply) {
        String[] words = reply.text().split(" ", 2);
        byte[] bytes = Base64.getDecoder().decode(words.length > 1 ? words[1] : "");
        return new ReadResult<>(bytes, Long.parseLong(words[0]), Optional.empty());
    }

    /** The first word of a failure is its code. */
    private static Outcome failureOf(AdminClient.AdminReply reply) {
        String detail = reply.text().replaceFirst("^([A-Z]++ )++", "");
        return switch (reply.text().split(" ", 2)[0]) {
            case "UNKNOWN" -> new Outcome.Unknown(Optional.empty(), detail);
            case "TRYAGAIN" -> new Outcome.Refused(Outcome.Reason.NO_LEADER, detail);
            case "NOPERM" -> new Outcome.Refused(Outcome.Reason.INVALID, "rows need the admin secret: " + detail);
            case "ERR" -> new Outcome.Refused(Outcome.Reason.INVALID, detail);
            default -> new Outcome.Refused(Outcome.Reason.INVALID, detail + "; the node needs library 0.7.0 or later");
        };
    }
}
