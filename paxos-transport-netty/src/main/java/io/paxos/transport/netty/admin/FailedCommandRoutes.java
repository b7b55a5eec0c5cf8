// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.HostedGroup;
import io.paxos.PaxosNode;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.RunningServers;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.report.FailedCommandText;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/** Shows and skips failed commands. Both need the secret, because a command is the application's data. */
final class FailedCommandRoutes {
    private static final Logger AUDIT = Loggers.of("io.paxos.audit");
    private static final String GROUP = "(?:GROUP (?<group>[1-9][0-9]{0,6}) )?";
    private static final Pattern SHOW_BODY = Pattern.compile(GROUP, Pattern.CASE_INSENSITIVE);
    private static final Pattern SKIP_BODY = Pattern.compile(
            "([0-9]+:[0-9]+) ([0-9a-f]{8}) " + GROUP + "(?<scope>FORCE |SERIES )?", Pattern.CASE_INSENSITIVE);

    private FailedCommandRoutes() {}

    /** @throws IllegalArgumentException if the request is malformed */
    static CompletableFuture<HttpReply> answer(AdminSubject subject, AdminPath path, String words, String client) {
        boolean shows = path == AdminPath.FAILED_COMMAND;
        Matcher body = (shows ? SHOW_BODY : SKIP_BODY).matcher(words.isEmpty() ? "" : words + " ");
        if (!body.matches()) {
            String usage = shows ? "[GROUP N]" : "POSITION CHECKSUM [GROUP N] [FORCE | SERIES]";
            throw new IllegalArgumentException("expected " + usage);
        }
        int group = body.group("group") == null ? 0 : Integer.parseInt(body.group("group"));
        checkArgument(group == 0 || !(subject instanceof AttachedNode), "this server has one log, so name no group");
        return shows ? show(subject, group, client).now() : skip(subject, group, body, client);
    }

    private static Map<Integer, PaxosNode> waitingIn(AdminSubject subject) {
        return subject instanceof AttachedHost host ? host.host().waitingGroups() : Map.of(0, subject.node());
    }

    private static HttpReply show(AdminSubject subject, int group, String client) {
        StringJoiner text = new StringJoiner("\n\n");
        waitingIn(subject)
                .forEach((number, node) -> node.failedCommand()
                        .filter(failed -> group == 0 || group == number)
                        .ifPresent(failed -> text.add(FailedCommandText.of(number, failed, group == number))));
        AUDIT.info("{}: {} requests the failed command", subject.node().node(), client);
        return text.length() > 0
                ? HttpReply.text("200 OK", text.toString())
                : HttpReply.text(
                        "409 Conflict", "ERR nothing waits at a failed command; for a stopped node, use --data");
    }

    private static CompletableFuture<HttpReply> skip(AdminSubject subject, int group, Matcher body, String client) {
        Position position = Position.parse(body.group(1));
        PaxosNode node = waitingIn(subject).get(group);
        if (node == null && subject instanceof AttachedHost host) { // A repeated request finds the group running again.
            node = RunningServers.of(host.host())
                    .wakeGroup(group)
                    .getNow(Optional.empty())
                    .map(HostedGroup::node)
                    .orElse(null);
        }
        if (node == null) {
            throw new IllegalArgumentException(
                    (group == 0 ? "name the group with --group" : "no replica of group " + group + " runs here")
                            + "; the waiting groups are " + waitingIn(subject).keySet());
        }
        AUDIT.info(
                "{}: {} requests the skip of {}",
                node.node(),
                client,
                body.group().strip());
        var skipped = switch (Objects.toString(body.group("scope"), "").strip().toUpperCase(Locale.ROOT)) {
            case "FORCE" -> node.forceSkipCommand(position, body.group(2));
            case "SERIES" -> node.skipCommandSeries(position, body.group(2));
            default -> node.skipCommand(position, body.group(2));
        };
        return skipped.handle((none, failure) -> {
            if (failure == null) {
                return HttpReply.text("200 OK", "the cluster has skipped the command at position " + position);
            }
            AUDIT.info("the request of {} has failed: {}", client, failure.getMessage());
            return failure instanceof IllegalStateException
                    ? HttpReply.text("409 Conflict", "ERR " + failure.getMessage())
                    : HttpReply.text("504 Gateway Timeout", "UNKNOWN " + failure.getMessage());
        });
    }
}
