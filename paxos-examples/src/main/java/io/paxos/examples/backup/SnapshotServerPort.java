// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.backup;

import io.paxos.examples.admin.AdminClient;
import io.paxos.examples.admin.CommandPorts;
import io.paxos.examples.admin.ServerAddress;
import io.paxos.examples.kv.resp.FixedErrors;
import io.paxos.examples.login.ServerLogin;
import io.paxos.internal.base.ThrowingSupplier;
import io.paxos.transport.netty.internal.operator.MemberListing;
import io.paxos.transport.netty.internal.report.InfoParser;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The requests that {@link FreshSnapshot} sends to a Redis port or an admin port. */
record SnapshotServerPort(ServerAddress server, String secret, ServerLogin login, Duration timeout) {
    /** Upper bound of the wait for one reply. The timeout bounds the wait for a whole snapshot. */
    private static final int REPLY_MILLIS_MAX = 30_000;

    /** Omits the secret. */
    @Override
    public String toString() {
        return server.toString();
    }

    Map<String, String> info() throws IOException {
        return InfoParser.fields(
                server.isHttp() ? answerOf(() -> admin().get("/info")).text() : redis("INFO"));
    }

    /**
     * Makes the server read linearizably. Afterwards, even a follower has applied every acknowledged write.
     *
     * @return why that has failed, or empty
     */
    Optional<String> catchUp() throws IOException {
        if (!server.isHttp()) {
            String reply = redis("DBSIZE");
            return reply.startsWith(":")
                    ? Optional.empty()
                    : Optional.of(reply.replaceFirst("^-", "").strip());
        }
        String reply = answerOf(() -> admin().get("/members")).text();
        return MemberListing.parse(reply.lines().toList())
                .map(listing -> listing.isConfirmed() ? Optional.<String>empty() : Optional.of("no quorum answers"))
                .orElse(Optional.of(reply));
    }

    /** Returns why the server refuses to start a snapshot, or empty. */
    Optional<String> requestSnapshot() throws IOException {
        if (server.isHttp()) {
            AdminClient.AdminReply reply = answerOf(() -> admin().post("/snapshot", "", secret));
            return reply.isSuccess() ? Optional.empty() : Optional.of(reply.text());
        }
        String reply = redis("BGSAVE");
        return reply.startsWith("-") && !FixedErrors.matches(reply, FixedErrors.SAVE_IN_PROGRESS)
                ? Optional.of(reply.substring(1).strip())
                : Optional.empty();
    }

    CommandPorts groupCommands() {
        return new CommandPorts("GROUP", List.of(server), secret, login);
    }

    private int replyMillis() {
        return (int) Math.min(REPLY_MILLIS_MAX, timeout.toMillis());
    }

    private AdminClient admin() {
        return new AdminClient(server, login, replyMillis());
    }

    private String redis(String command) throws IOException {
        return answerOf(() -> login.exchange(server.resolve(), command, replyMillis()));
    }

    private <T> T answerOf(ThrowingSupplier<T, IOException> exchange) throws IOException {
        try {
            return exchange.get();
        } catch (ServerLogin.NotAdmittedException refused) {
            throw new IOException(server + ": " + refused.getMessage(), refused);
        } catch (IOException failed) {
            throw new IOException(server + " does not answer: " + failed, failed);
        }
    }
}
