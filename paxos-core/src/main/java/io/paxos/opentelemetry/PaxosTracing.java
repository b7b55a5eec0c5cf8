// SPDX-License-Identifier: Apache-2.0
package io.paxos.opentelemetry;

import io.opentelemetry.api.OpenTelemetry;
import io.paxos.ReplicatedGroups;
import io.paxos.ReplicatedLog;
import java.util.Objects;

/**
 * Wraps a node, a host or a client, so that each command, query and transaction creates a span. The span is a child of
 * the caller's current span, and ends before the caller gets the outcome. Results, exceptions, threads and cancellation
 * are those of the wrapped object. Watches and log readers create no spans. The wrappers are thread-safe.
 *
 * <p>The spans are named {@code paxos.submit}, {@code paxos.query} and {@code paxos.transaction}. They never contain a
 * command, a key or a result. They also omit the messages of failures, because those may quote a command.
 *
 * <table>
 *   <caption>Attributes</caption>
 *   <tr><th>Name</th><th>Value</th></tr>
 *   <tr><td>{@code paxos.outcome}</td>
 *       <td>{@code done}; {@code refused} without an effect; {@code unknown} if it may take effect; {@code broken} for
 *       such a transaction; {@code cancelled} if the caller cancelled the future; {@code failed} for any other
 *       exception. After the last two, a command may still take effect</td></tr>
 *   <tr><td>{@code error.type}</td>
 *       <td>Unless the outcome is {@code done}: the exception's class, the reason of the refusal, or else the outcome.
 *       The span's status is then an error</td></tr>
 *   <tr><td>{@code paxos.position}</td>
 *       <td>A command's place in the log, such as {@code 42:0}. The spans of {@code submitAll} lack it</td></tr>
 *   <tr><td>{@code paxos.slot}</td><td>The slot of that position, or the last slot that a query saw</td></tr>
 *   <tr><td>{@code paxos.group}</td><td>The group, if the caller named it with {@link ReplicatedGroups#log}</td></tr>
 * </table>
 */
public final class PaxosTracing {

    private PaxosTracing() {}

    /**
     * Returns a view of the log that creates spans. For typed commands, pass the view to {@code Codecs.on}.
     * If you implement the log yourself, {@code submit} calls its {@code execute}, to learn the position.
     */
    public static ReplicatedLog traceLog(ReplicatedLog log, OpenTelemetry telemetry) {
        return new TracedLog(
                Objects.requireNonNull(log, "log"), CallSpans.of(telemetry).about(log));
    }

    /** Returns a view whose logs and transactions create spans. A joint read creates one for each of its queries. */
    public static ReplicatedGroups traceGroups(ReplicatedGroups groups, OpenTelemetry telemetry) {
        return new TracedGroups(
                Objects.requireNonNull(groups, "groups"),
                CallSpans.of(telemetry).about(groups));
    }
}
