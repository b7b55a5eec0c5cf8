// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores a goal through one host, and then follows its progress. It sends a stored goal only once, so that it never
 * undoes the later command of another operator.
 */
final class GoalClient {
    /** How a command ended. {@code OPEN} means that the cluster may still reach the goal. */
    enum GoalEnd {
        DONE(0, ""),
        REFUSED(1, "refused"),
        FAILED(1, "failed"),
        NOT_SENT(1, "not sent"),
        OPEN(3, "not done");

        final int exitCode;
        final String label;

        GoalEnd(int exitCode, String label) {
            this.exitCode = exitCode;
            this.label = label;
        }
    }

    /** The end of a command, with the host's explanation. */
    record GoalReport(GoalEnd end, String text) {}

    private static final Duration WAIT_DEFAULT = Duration.ofMinutes(10);
    private static final int ATTEMPT_MILLIS = 1_000;
    private static final long RETRY_MILLIS = 100;

    /** Without a time limit, the command ends after this many consecutive replies that call for an operator. */
    private static final int BLOCKED_REPLIES_MAX = 5;

    private final CommandPorts ports;
    private final String request;
    private final boolean isRepeatable;
    private final Set<ServerAddress> unusableServers = new HashSet<>();
    private String lastDecline = "";
    private boolean isStored;
    private boolean mayBeStored;
    private int blockedReplies;

    /** @param isRepeatable false for a restore, which only one host may receive, and only once */
    GoalClient(CommandPorts ports, String request, boolean isRepeatable) {
        this.ports = ports;
        this.request = request;
        this.isRepeatable = isRepeatable;
    }

    /** Returns whether a host has confirmed the goal. */
    boolean isStored() {
        return isStored;
    }

    /**
     * Waits until the goal is reached or refused, or until the time limit.
     *
     * @param wait the time limit. Null means ten minutes, but the call then gives up early if an operator must act
     * @param progress receives the reason for the wait whenever that reason changes
     */
    GoalReport run(@Nullable Duration wait, Consumer<String> progress) throws InterruptedException {
        long deadline = System.nanoTime() + (wait == null ? WAIT_DEFAULT : wait).toNanos();
        String reported = "";
        while (true) {
            ServerAddress server = ports.current();
            String reply = ports.ask(server, request + (isStored ? " CHECK WAIT " + ATTEMPT_MILLIS : " WAIT 1"));
            GoalReport report = onReply(server, reply);
            if (report.end != GoalEnd.OPEN || (!isRepeatable && isOutcomeLost(reply))) {
                return report;
            }
            if (!isRepeatable && isStored && reply.startsWith(CommandPorts.NOT_CONNECTED)) {
                return giveUp(report.text + ". A restore ends with its host; repeat it if the group is still stopped");
            }
            // If all servers are down, one may be restarting.
            if (unusableServers.size() == (isRepeatable ? ports.servers().size() : 1) && !lastDecline.isEmpty()) {
                return giveUp(lastDecline);
            }
            if (System.nanoTime() - deadline >= 0 || (wait == null && blockedReplies == BLOCKED_REPLIES_MAX)) {
                return giveUp(report.text);
            }
            if (!report.text.equals(reported)) {
                reported = report.text;
                progress.accept(reported);
            }
            Thread.sleep(RETRY_MILLIS);
        }
    }

    private boolean isOutcomeLost(String reply) {
        return reply.startsWith("-UNKNOWN ") || (mayBeStored && !isStored);
    }

    private GoalReport giveUp(String reason) {
        return new GoalReport(mayBeStored ? GoalEnd.OPEN : GoalEnd.NOT_SENT, reason);
    }

    private GoalReport onReply(ServerAddress server, String reply) {
        if (reply.startsWith("+")) {
            return new GoalReport(GoalEnd.DONE, reply.substring(1));
        } else if (reply.startsWith(CommandPorts.INVALID)) {
            return new GoalReport(GoalEnd.REFUSED, reply.substring(CommandPorts.INVALID.length()));
        } else if (reply.startsWith("-ERR FAILED ")) {
            return new GoalReport(GoalEnd.FAILED, reply.substring("-ERR FAILED ".length()));
        }
        blockedReplies = startsWithAny(reply, "-BLOCKED ", "-TRYAGAIN ") ? blockedReplies + 1 : 0;
        if (startsWithAny(reply, "-PENDING ", "-BLOCKED ")) {
            isStored = true;
            mayBeStored = true;
            unusableServers.clear();
            return new GoalReport(GoalEnd.OPEN, reply.substring(reply.indexOf(' ') + 1));
        }
        String failure = ports.describeFailure(server, reply);
        boolean declined =
                startsWithAny(reply, "-NOPERM", "-CLOSING", "-ERR unknown command", CommandPorts.NOT_ADMITTED);
        boolean isDown = reply.startsWith(CommandPorts.NOT_CONNECTED);
        mayBeStored |= !declined && !isDown && !startsWithAny(reply, "-TRYAGAIN ", "-LOADING ");
        lastDecline = declined ? failure : lastDecline;
        if (declined || isDown) {
            unusableServers.add(server);
        } else {
            unusableServers.clear();
        }
        if (isRepeatable) {
            ports.rotate(); // This host may be partitioned.
        }
        return new GoalReport(GoalEnd.OPEN, failure);
    }

    private static boolean startsWithAny(String reply, String... prefixes) {
        return Stream.of(prefixes).anyMatch(reply::startsWith);
    }
}
