// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.admin.AdminClient;
import io.paxos.examples.admin.ServerAddress;
import io.paxos.examples.login.ServerLogin;
import io.paxos.transport.netty.admin.member.MemberListing;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Asks Redis ports or admin ports for the command line, and repeats a change until a node reports a final outcome. Each
 * attempt names the same <em>base version</em>, the membership version to change. The change therefore takes effect at
 * most once, even if several nodes receive it.
 */
final class MemberClient {

    /** How a change ended for the caller. {@code OPEN} means that the change may still take effect. */
    enum ChangeEnd {
        DONE(0),
        REFUSED(1),
        NOT_SENT(1),
        OPEN(3);

        final int exitCode;

        ChangeEnd(int exitCode) {
            this.exitCode = exitCode;
        }
    }

    /** The end of a change, with the node's explanation. */
    record ChangeReport(ChangeEnd end, String text) {}

    private static final Pattern REFUSAL = Pattern.compile("-ERR (?:INVALID|STALE_VERSION) (.*)");
    private static final Pattern UNKNOWN_OUTCOME =
            Pattern.compile("-UNKNOWN ([A-Z_]+) (.*) \\(repeat with BASE \\d+\\)");

    /** Reasons for a blocked change that usually persist until an operator acts. */
    private static final Set<String> BLOCKING_REASONS =
            Set.of("NO_QUORUM", "UPGRADE_REQUIRED", "ALREADY_REMOVED", "STALE_VERSION");

    /** Begins the reply if a request has certainly not reached its server. */
    private static final String NOT_ADMITTED = "-not admitted: ";

    private static final String NOT_CONNECTED = "-cannot connect: ";

    private static final int BLOCKED_ATTEMPTS_MAX = 3;
    private static final Duration WAIT_DEFAULT = Duration.ofMinutes(10);
    private static final int ATTEMPT_MILLIS = 1_000;
    private static final int REPLY_TIMEOUT_MILLIS = 10_000;
    private static final long RETRY_MILLIS = 100;

    /** The nodes to ask. The first one is in use. */
    private final List<ServerAddress> servers;

    private final String secret;
    private final ServerLogin login;

    /** @param secret for admin ports; may be empty */
    MemberClient(List<ServerAddress> servers, String secret, ServerLogin login) {
        this.login = login;
        this.secret = secret;
        this.servers = new ArrayList<>(servers);
    }

    /**
     * Asks the nodes in order for the members. Returns the first listing that a quorum has confirmed as current. If
     * there is none, returns the listing with the highest version.
     *
     * @throws IOException if no node provides a listing
     */
    MemberListing list() throws IOException {
        MemberListing newest = null;
        ServerAddress source = servers.get(0);
        StringJoiner failures = new StringJoiner("; ");
        boolean reachedMember = false;
        for (ServerAddress server : servers) {
            String reply = ask(server, null);
            MemberListing listing = listingOf(server, reply).orElse(null);
            if (listing == null) {
                failures.add(describeFailure(server, reply));
                reachedMember |= reply.startsWith(NOT_ADMITTED);
            } else if (newest == null || listing.isConfirmed() || listing.version() > newest.version()) {
                newest = listing;
                source = server;
                if (listing.isConfirmed()) {
                    break;
                }
            }
        }
        if (newest == null) {
            throw new IOException(failures
                    + (reachedMember
                            ? ""
                            : "; --server must name the Redis port of a member, or its admin port as"
                                    + " http://HOST:PORT"));
        }
        Collections.rotate(servers, -servers.indexOf(source));
        return newest;
    }

    /** Returns the holds of each node that answers, as a list of names. The text is empty if the node has none. */
    Map<String, String> holdsByNode() {
        Map<String, String> holds = new HashMap<>();
        for (ServerAddress server : servers) {
            listingOf(server, ask(server, null))
                    .map(MemberListing::summary)
                    .ifPresent(summary ->
                            holds.put(summary.getOrDefault("seen_by", ""), summary.getOrDefault("holds", "")));
        }
        return holds;
    }

    /**
     * Requests a change until it is done or refused, or until the time limit.
     *
     * @param request the arguments of {@code MEMBER}, including {@code BASE}
     * @param wait the time limit. Null means ten minutes, but the call then gives up early if an operator must act
     * @param progress receives the reason for the wait whenever that reason changes
     */
    ChangeReport change(String request, @Nullable Duration wait, Consumer<String> progress)
            throws InterruptedException {
        long deadline = System.nanoTime() + (wait == null ? WAIT_DEFAULT : wait).toNanos();
        String reportedObstacle = "";
        int blockedAttempts = 0;
        Set<ServerAddress> unusableServers = new HashSet<>();
        String lastDecline = "";
        boolean mayBeSubmitted = false;
        while (true) {
            String reply = ask(servers.get(0), request + " WAIT " + ATTEMPT_MILLIS);
            if (reply.startsWith("+version ")) {
                return new ChangeReport(ChangeEnd.DONE, reply.substring(1));
            }
            Matcher refusal = REFUSAL.matcher(reply);
            if (refusal.matches()) {
                return new ChangeReport(ChangeEnd.REFUSED, refusal.group(1));
            }
            Matcher unknownOutcome = UNKNOWN_OUTCOME.matcher(reply);
            String reason = unknownOutcome.matches() ? unknownOutcome.group(1) : "";
            String obstacle = reason.isEmpty() ? describeFailure(servers.get(0), reply) : unknownOutcome.group(2);
            blockedAttempts = BLOCKING_REASONS.contains(reason) ? blockedAttempts + 1 : 0;
            boolean declined =
                    reply.startsWith("-NOPERM") || reply.startsWith("-CLOSING") || reply.startsWith(NOT_ADMITTED);
            boolean isDown = reply.startsWith(NOT_CONNECTED);
            mayBeSubmitted |= !declined && !isDown;
            if (declined || reason.equals("NODE_REMOVED")) {
                lastDecline = obstacle;
            }
            if (declined || isDown || reason.equals("NODE_REMOVED")) {
                unusableServers.add(servers.get(0));
            } else {
                unusableServers.clear();
            }
            // If all servers are down, one may be restarting.
            if (unusableServers.size() == servers.size() && !lastDecline.isEmpty()) {
                return new ChangeReport(mayBeSubmitted ? ChangeEnd.OPEN : ChangeEnd.NOT_SENT, lastDecline);
            }
            if (System.nanoTime() - deadline >= 0 || (wait == null && blockedAttempts == BLOCKED_ATTEMPTS_MAX)) {
                return new ChangeReport(
                        ChangeEnd.OPEN, obstacle + (reason.equals("NO_QUORUM") ? " (--force skips this check)" : ""));
            }
            if (!obstacle.equals(reportedObstacle)) {
                reportedObstacle = obstacle;
                progress.accept(obstacle);
            }
            if (blockedAttempts == 0 && !reason.equals("NOT_CAUGHT_UP")) {
                Collections.rotate(servers, -1); // try the next node, because this one may be partitioned
            }
            Thread.sleep(RETRY_MILLIS);
        }
    }

    /** Returns empty for any other reply, and for a truncated one. */
    private static Optional<MemberListing> listingOf(ServerAddress server, String reply) {
        if (server.isHttp()) {
            return MemberListing.parse(reply.substring(1).lines().toList());
        }
        List<String> lines = reply.lines()
                .filter(line -> line.startsWith("+"))
                .map(line -> line.substring(1))
                .toList();
        return reply.startsWith("*" + lines.size() + "\r\n") ? MemberListing.parse(lines) : Optional.empty();
    }

    /**
     * Returns the reply in the form of the Redis protocol, without its line end. A network failure results in an error.
     *
     * @param change the arguments of a change, or null for the listing
     */
    private String ask(ServerAddress server, @Nullable String change) {
        try {
            if (server.isHttp()) {
                AdminClient client = new AdminClient(server, REPLY_TIMEOUT_MILLIS);
                var reply = change == null ? client.get("/members") : client.post("/members", change, secret);
                return (reply.isSuccess() ? "+" : "-") + reply.text();
            }
            String command = "MEMBER " + Objects.requireNonNullElse(change, "LIST");
            String reply = login.exchange(server.resolve(), command, REPLY_TIMEOUT_MILLIS);
            return reply.endsWith("\r\n")
                    ? reply.replaceAll("[\\p{Cc}&&[^\r\n]]", "?").strip()
                    : "-no Redis reply";
        } catch (ServerLogin.NotAdmittedException e) {
            return NOT_ADMITTED + e.getMessage();
        } catch (UnknownHostException e) {
            return NOT_CONNECTED + "unknown host";
        } catch (ConnectException e) {
            return NOT_CONNECTED + e.getMessage();
        } catch (IOException e) {
            return "-" + e.getMessage();
        }
    }

    private static String describeFailure(ServerAddress server, String reply) {
        if (reply.startsWith("-ERR unknown command")) {
            return server + " runs a version without membership changes: upgrade it first";
        }
        return server + ": "
                + (reply.startsWith("-")
                        ? reply.substring(1).lines().findFirst().orElse("")
                        : "unexpected reply");
    }
}
