// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import io.paxos.examples.admin.PortReply.Code;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Sends one change of {@code member}, {@code host} or {@code group}, and asks until a server reports its outcome. */
public final class ChangeClient {

    /** Determines how a request is repeated. */
    public enum ChangeKind {
        /** Each attempt names the same base version, so the change takes effect at most once. */
        MEMBERSHIP,
        /** Once stored, it is only checked. So it never undoes the later command of another operator. */
        GOAL,
        /** A goal that only one host may receive, and only once. */
        RESTORE,
        /** Like {@link #RESTORE}, for a consistent backup. */
        BACKUP;

        boolean isForOneHost() {
            return this == RESTORE || this == BACKUP;
        }
    }

    /** How a command ended. {@code OPEN} means that the change may still take effect. */
    public enum ChangeEnd {
        DONE(0, ""),
        REFUSED(1, "refused"),
        FAILED(1, "failed"),
        NOT_SENT(1, "not sent"),
        OPEN(3, "not done");

        public final int exitCode;
        public final String label;

        ChangeEnd(int exitCode, String label) {
            this.exitCode = exitCode;
            this.label = label;
        }
    }

    /** The end of a command, with the server's explanation. */
    public record ChangeReport(ChangeEnd end, String text) {}

    /** An open membership change has a second code. The closing advice is meant for Redis clients. */
    private static final Pattern REASON_AND_TEXT = Pattern.compile("([A-Z_]+) (.*?)(?: \\(repeat with BASE \\d+\\))?");

    /** Reasons for an open membership change that usually persist until an operator acts. */
    private static final Set<String> BLOCKING_REASONS =
            Set.of("NO_QUORUM", "UPGRADE_REQUIRED", "ALREADY_REMOVED", "STALE_VERSION");

    private static final Duration WAIT_DEFAULT = Duration.ofMinutes(10);
    private static final Duration ADVICE_DELAY = Duration.ofSeconds(10);
    private static final int ATTEMPT_MILLIS = 1_000;
    private static final long RETRY_MILLIS = 100;

    private final CommandPorts ports;
    private final String request;
    private final ChangeKind kind;

    /** Without a time limit, the command ends after this many consecutive replies that call for an operator. */
    private final int blockedRepliesMax;

    private final Set<ServerAddress> unusableServers = new HashSet<>();
    private String lastDecline = "";
    private String advice = "";
    private String lastObstacle = "";
    private long obstacleSinceNanos;
    private boolean isStored;
    private boolean mayTakeEffect;
    private int blockedReplies;

    /** @param ports must have one server for a restore */
    public ChangeClient(CommandPorts ports, String request, ChangeKind kind) {
        this.ports = ports;
        this.request = request;
        this.kind = kind;
        this.blockedRepliesMax = kind == ChangeKind.MEMBERSHIP ? 3 : 5;
    }

    /** Returns whether a host has confirmed the goal. */
    boolean isStored() {
        return isStored;
    }

    /**
     * Waits until the change is done or refused, or until the time limit.
     *
     * @param wait the time limit. Null means ten minutes, but the call then gives up early if an operator must act
     * @param progress receives the reason for the wait whenever that reason changes
     */
    public ChangeReport run(@Nullable Duration wait, Consumer<String> progress) throws InterruptedException {
        long deadline = System.nanoTime() + (wait == null ? WAIT_DEFAULT : wait).toNanos();
        String reported = "";
        while (true) {
            int waitMillis = isStored || kind == ChangeKind.MEMBERSHIP ? ATTEMPT_MILLIS : 1;
            PortReply reply = ports.ask(ports.current(), request + (isStored ? " CHECK" : "") + " WAIT " + waitMillis);
            ChangeEnd end = endOf(reply);
            if (end != ChangeEnd.OPEN) {
                return new ChangeReport(end, reply.text());
            }
            String obstacle = kind == ChangeKind.MEMBERSHIP ? onOpenMembership(reply) : onOpenGoal(reply);
            if (kind.isForOneHost() && (reply.is(Code.UNKNOWN) || (mayTakeEffect && !isStored))) {
                return giveUp(obstacle);
            }
            if (kind.isForOneHost() && isStored && reply.is(Code.NOT_CONNECTED)) {
                String hint = ". A restore ends with its host; repeat it if the group is still stopped";
                return giveUp(obstacle + (kind == ChangeKind.RESTORE ? hint : ""));
            }
            // If all servers are down, one may be restarting.
            if (unusableServers.size() == ports.servers().size() && !lastDecline.isEmpty()) {
                return giveUp(lastDecline);
            }
            if (System.nanoTime() - deadline >= 0 || (wait == null && blockedReplies == blockedRepliesMax)) {
                mayTakeEffect |= kind == ChangeKind.MEMBERSHIP; // an earlier run may have sent the same change
                return giveUp(obstacle + advice);
            }
            String line = progressOf(reply, obstacle, System.nanoTime());
            if (!line.equals(reported)) {
                reported = line;
                progress.accept(line);
            }
            Thread.sleep(RETRY_MILLIS);
        }
    }

    /** A pending goal usually needs no operator. So the advice after the semicolon appears only if the wait lasts. */
    String progressOf(PortReply reply, String obstacle, long nowNanos) {
        if (!obstacle.equals(lastObstacle)) {
            lastObstacle = obstacle;
            obstacleSinceNanos = nowNanos;
        }
        boolean isRecent = nowNanos - obstacleSinceNanos < ADVICE_DELAY.toNanos();
        return isRecent && reply.is(Code.PENDING) ? obstacle.split("; ", 2)[0] : obstacle;
    }

    private static ChangeEnd endOf(PortReply reply) {
        return switch (reply.code()) {
            case DONE -> ChangeEnd.DONE;
            case INVALID, STALE_VERSION -> ChangeEnd.REFUSED;
            case FAILED -> ChangeEnd.FAILED;
            default -> ChangeEnd.OPEN;
        };
    }

    private ChangeReport giveUp(String reason) {
        return new ChangeReport(mayTakeEffect ? ChangeEnd.OPEN : ChangeEnd.NOT_SENT, reason);
    }

    /** Returns the obstacle. */
    private String onOpenMembership(PortReply reply) {
        Matcher parts = REASON_AND_TEXT.matcher(reply.text());
        String reason = reply.is(Code.UNKNOWN) && parts.matches() ? parts.group(1) : "";
        String obstacle = reason.isEmpty() ? ports.describeFailure(ports.current(), reply) : parts.group(2);
        advice = reason.equals("NO_QUORUM") ? " (--force skips this check)" : "";
        blockedReplies = BLOCKING_REASONS.contains(reason) ? blockedReplies + 1 : 0;
        mayTakeEffect |= !isDecline(reply) && !reply.is(Code.NOT_CONNECTED);
        if (blockedReplies > 0 || reason.equals("NOT_CAUGHT_UP")) {
            unusableServers.clear();
        } else {
            leaveServer(reply, isDecline(reply) || reason.equals("NODE_REMOVED"), obstacle);
        }
        return obstacle;
    }

    /** Returns the obstacle. */
    private String onOpenGoal(PortReply reply) {
        boolean hasDeclined = isDecline(reply) || reply.is(Code.UNKNOWN_COMMAND);
        // A restore often meets a new cluster, which is still electing its first leader.
        boolean isBlocked = reply.is(Code.BLOCKED) || (reply.is(Code.TRYAGAIN) && !kind.isForOneHost());
        blockedReplies = isBlocked ? blockedReplies + 1 : 0;
        mayTakeEffect |= !hasDeclined && !reply.is(Code.NOT_CONNECTED, Code.TRYAGAIN, Code.LOADING);
        if (reply.is(Code.PENDING, Code.BLOCKED)) {
            isStored = true;
            unusableServers.clear();
            return reply.text();
        }
        String obstacle = ports.describeFailure(ports.current(), reply);
        leaveServer(reply, hasDeclined, obstacle);
        return obstacle;
    }

    private static boolean isDecline(PortReply reply) {
        return reply.is(Code.NOPERM, Code.CLOSING, Code.NOT_ADMITTED);
    }

    /** Continues with the next server, because this one is unusable or may be partitioned. */
    private void leaveServer(PortReply reply, boolean hasDeclined, String obstacle) {
        lastDecline = hasDeclined ? obstacle : lastDecline;
        if (hasDeclined || reply.is(Code.NOT_CONNECTED)) {
            unusableServers.add(ports.current());
        } else {
            unusableServers.clear();
        }
        ports.rotate();
    }
}
