// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.ClusterLayout;
import io.paxos.CommandTooLargeException;
import io.paxos.HostBuilder;
import io.paxos.InvalidCommandException;
import io.paxos.MembershipChange;
import io.paxos.Metric;
import io.paxos.NoLeaderException;
import io.paxos.NodeBuilder;
import io.paxos.NodeClosedException;
import io.paxos.NodeFailedException;
import io.paxos.NodeHealth;
import io.paxos.NodeStatus;
import io.paxos.OverloadedException;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.ReadRefusedException;
import io.paxos.ReadTimedOutException;
import io.paxos.ResultGoneException;
import io.paxos.StateMachine;
import io.paxos.UnknownOutcomeException;
import io.paxos.internal.base.health.Problem;
import io.paxos.internal.base.jvm.HiddenMember;
import io.paxos.internal.facade.node.CheckedConfiguration;
import io.paxos.internal.facade.node.LocalNode;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.model.SessionId;
import io.paxos.transport.Transport;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets the library call the package-private members of the API types. Making them public would enlarge the API. The
 * only subclass lies in the package of those types, and each of its methods calls one member.
 */
public abstract class ApiAccess {
    private static final HiddenMember<ApiAccess> INSTALLED = new HiddenMember<>(PaxosNode.class);

    protected ApiAccess() {}

    public static ApiAccess api() {
        return INSTALLED.get();
    }

    /** The initializer of {@link PaxosNode} calls this method. */
    public static void install(ApiAccess access) {
        INSTALLED.install(access);
    }

    public abstract PaxosNode export(LocalNode node);

    public abstract LocalNode localOf(PaxosNode node);

    /** Checks the settings, and returns a node that starts at its first use. */
    public abstract PaxosNode prepare(NodeBuilder builder);

    /** Checks the settings, and returns a host that starts at its first use. */
    public abstract <M extends StateMachine> PaxosHost<M> prepare(HostBuilder<M> builder);

    public abstract DeferredStart<?> startOf(PaxosServer server);

    public abstract CheckedConfiguration check(NodeBuilder builder);

    public abstract MembershipEdits editsOf(MembershipChange change, Transport transport);

    public abstract ClusterLayout layout(
            Placement placement, @Nullable MembershipHistory members, @Nullable ClusterLayout earlier);

    /**
     * Returns the groups whose replica is dormant, or has not finished its start after that. Adds the groups on other
     * hosts that have been dormant since their founding.
     */
    public abstract Set<Integer> dormantGroupsOf(PaxosHost<?> host);

    public abstract NodeHealth health(boolean live, boolean ready, List<Problem> problems);

    public abstract List<Problem> problemsOf(NodeHealth health);

    public abstract ServerProbes probesOf(PaxosServer server);

    public abstract NodeStatus status(NodeReports reports);

    public abstract DriverStatus driverStatusOf(NodeStatus status);

    public abstract NodeReports reportsOf(NodeStatus status);

    public abstract Metric metric(MetricSource source);

    public abstract NoLeaderException noLeader(String message);

    public abstract OverloadedException overloaded(String message);

    public abstract ReadTimedOutException readTimedOut(String message);

    public abstract ReadRefusedException readRefused(String message);

    public abstract CommandTooLargeException tooLarge(String message);

    public abstract InvalidCommandException invalid(String message);

    public abstract InvalidCommandException invalid(String message, Throwable cause);

    public abstract NodeClosedException closed(String detail);

    public abstract NodeClosedException closed(String message, boolean isRemoved);

    public abstract NodeFailedException failed(String message, @Nullable Throwable cause, boolean mayHaveBeenApplied);

    public abstract ResultGoneException resultGone();

    public abstract UnknownOutcomeException unknownOutcome(String message, SessionId session, long boot, long sequence);
}
