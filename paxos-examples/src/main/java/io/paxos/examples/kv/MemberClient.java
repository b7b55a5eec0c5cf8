// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.admin.CommandPorts;
import io.paxos.examples.admin.ServerAddress;
import io.paxos.examples.login.ServerLogin;
import io.paxos.transport.netty.admin.member.MemberListing;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

    private static final int BLOCKED_ATTEMPTS_MAX = 3;
    private static final Duration WAIT_DEFAULT = Duration.ofMinutes(10);
    private static final int ATTEMPT_MILLIS = 1_000;
    private static final long RETRY_MILLIS = 100;

    private final CommandPorts ports;

    /** @param secret for admin ports; may be empty */
    MemberClient(List<ServerAddress> servers, String secret, ServerLogin login) {
        this.ports = new CommandPorts("MEMBER", servers, secret, login);
    }

    /** See {@link CommandPorts#list}. */
    MemberListing list() throws IOException {
        return ports.list();
    }

    /** Returns the holds of each node that answers, as a list of names. The text is empty if the node has none. */
    Map<String, String> holdsByNode() {
        Map<String, String> holds = new HashMap<>();
        for (ServerAddress server : ports.servers()) {
            CommandPorts.listingOf(server, ports.ask(server, null))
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
            String reply = ports.ask(ports.current(), request + " WAIT " + ATTEMPT_MILLIS);
            if (reply.startsWith("+version ")) {
                return new ChangeReport(ChangeEnd.DONE, reply.substring(1));
            }
            Matcher refusal = REFUSAL.matcher(reply);
            if (refusal.matches()) {
                return new ChangeReport(ChangeEnd.REFUSED, refusal.group(1));
            }
            Matcher unknownOutcome = UNKNOWN_OUTCOME.matcher(reply);
            String reason = unknownOutcome.matches() ? unknownOutcome.group(1) : "";
            String obstacle =
                    reason.isEmpty() ? ports.describeFailure(ports.current(), reply) : unknownOutcome.group(2);
            blockedAttempts = BLOCKING_REASONS.contains(reason) ? blockedAttempts + 1 : 0;
            boolean declined = reply.startsWith("-NOPERM")
                    || reply.startsWith("-CLOSING")
                    || reply.startsWith(CommandPorts.NOT_ADMITTED);
            boolean isDown = reply.startsWith(CommandPorts.NOT_CONNECTED);
            mayBeSubmitted |= !declined && !isDown;
            if (declined || reason.equals("NODE_REMOVED")) {
                lastDecline = obstacle;
            }
            if (declined || isDown || reason.equals("NODE_REMOVED")) {
                unusableServers.add(ports.current());
            } else {
                unusableServers.clear();
            }
            // If all servers are down, one may be restarting.
            if (unusableServers.size() == ports.servers().size() && !lastDecline.isEmpty()) {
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
                ports.rotate(); // try the next node, because this one may be partitioned
            }
            Thread.sleep(RETRY_MILLIS);
        }
    }
}
