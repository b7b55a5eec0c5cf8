// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.base.health.Problem;
import io.paxos.internal.facade.ApiAccess;
import io.paxos.internal.facade.DeferredStart;
import io.paxos.internal.facade.MetricSource;
import io.paxos.internal.facade.NodeReports;
import io.paxos.internal.facade.ServerProbes;
import io.paxos.internal.facade.host.HostProbes;
import io.paxos.internal.facade.node.CheckedConfiguration;
import io.paxos.internal.facade.node.LocalNode;
import io.paxos.internal.facade.node.NodeProbes;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.model.SessionId;
import io.paxos.transport.Transport;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Implements {@link ApiAccess} inside the package of the API types. */
final class PackageAccess extends ApiAccess {
    @Override
    public PaxosNode export(LocalNode node) {
        return new PaxosNode(node);
    }

    @Override
    public LocalNode localOf(PaxosNode node) {
        return node.local();
    }

    @Override
    public PaxosNode prepare(NodeBuilder builder) {
        return builder.prepare();
    }

    @Override
    public <M extends StateMachine> PaxosHost<M> prepare(HostBuilder<M> builder) {
        return builder.prepare();
    }

    @Override
    public DeferredStart<?> startOf(PaxosServer server) {
        return server instanceof PaxosHost<?> host ? host.start : ((PaxosNode) server).start;
    }

    @Override
    public CheckedConfiguration check(NodeBuilder builder) {
        return NodeConfiguration.check(builder);
    }

    @Override
    public MembershipEdits editsOf(MembershipChange change, Transport transport) {
        return change.toRequest(transport);
    }

    @Override
    public ClusterLayout layout(
            Placement placement, @Nullable MembershipHistory members, @Nullable ClusterLayout earlier) {
        return new ClusterLayout(placement, members, earlier);
    }

    @Override
    public Set<Integer> dormantGroupsOf(PaxosHost<?> host) {
        return host.runtime().core.dormantGroups();
    }

    @Override
    public NodeHealth health(boolean live, boolean ready, List<Problem> problems) {
        return new NodeHealth(live, ready, problems);
    }

    @Override
    public List<Problem> problemsOf(NodeHealth health) {
        return health.problems();
    }

    @Override
    public ServerProbes probesOf(PaxosServer server) {
        return server instanceof PaxosHost<?> host
                ? new HostProbes(host.runtime(), host::layout)
                : new NodeProbes(localOf((PaxosNode) server));
    }

    @Override
    public NodeStatus status(NodeReports reports) {
        return new NodeStatus(reports);
    }

    @Override
    public DriverStatus driverStatusOf(NodeStatus status) {
        return status.driverStatus();
    }

    @Override
    public NodeReports reportsOf(NodeStatus status) {
        return status.reports();
    }

    @Override
    public Metric metric(MetricSource source) {
        return new Metric(source);
    }

    @Override
    public NoLeaderException noLeader(String message) {
        return new NoLeaderException(message);
    }

    @Override
    public OverloadedException overloaded(String message) {
        return new OverloadedException(message);
    }

    @Override
    public ReadTimedOutException readTimedOut(String message) {
        return new ReadTimedOutException(message);
    }

    @Override
    public ReadRefusedException readRefused(String message) {
        return new ReadRefusedException(message);
    }

    @Override
    public CommandTooLargeException tooLarge(String message) {
        return new CommandTooLargeException(message);
    }

    @Override
    public InvalidCommandException invalid(String message) {
        return new InvalidCommandException(message);
    }

    @Override
    public InvalidCommandException invalid(String message, Throwable cause) {
        return new InvalidCommandException(message, cause);
    }

    @Override
    public NodeClosedException closed(String detail) {
        return new NodeClosedException(detail);
    }

    @Override
    public NodeClosedException closed(String message, boolean isRemoved) {
        return new NodeClosedException(message, isRemoved);
    }

    @Override
    public NodeFailedException failed(String message, @Nullable Throwable cause, boolean mayHaveBeenApplied) {
        return new NodeFailedException(message, cause, mayHaveBeenApplied);
    }

    @Override
    public ResultGoneException resultGone() {
        return new ResultGoneException();
    }

    @Override
    public UnknownOutcomeException unknownOutcome(String message, SessionId session, long boot, long sequence) {
        return new UnknownOutcomeException(message, session, boot, sequence);
    }
}
