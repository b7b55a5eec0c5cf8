// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.report;

import io.paxos.NodeHealth;
import io.paxos.PaxosServer;
import io.paxos.internal.base.health.Problem;
import io.paxos.internal.base.health.ProblemCode;
import io.paxos.internal.facade.HealthReport;
import io.paxos.internal.facade.RunningServers;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The health of a server process, even before its node has started and after the node has stopped. */
public record ServerHealth(boolean live, boolean ready, List<Problem> problems) {

    /**
     * Determines the health without waiting for the node.
     *
     * @param server null while the node or host starts
     */
    public static ServerHealth of(@Nullable PaxosServer server) {
        if (server == null) {
            return starting("this node is reading its snapshot and log");
        }
        NodeHealth health = server.health();
        return new ServerHealth(
                health.isLive(), health.isReady(), HealthReport.of(health).problems());
    }

    public static ServerHealth starting(String reason) {
        return new ServerHealth(true, false, List.of(ProblemCode.CATCHING_UP.problem(reason)));
    }

    public List<String> reasons() {
        return Problem.texts(problems);
    }

    /** Returns each code once, in the order of the reasons. */
    public List<String> codes() {
        return problems.stream().map(each -> each.code().label()).distinct().toList();
    }

    /**
     * Returns this health with the reasons of the application.
     *
     * @param obstacles each makes the server not ready
     * @param warnings these do not change the readiness
     */
    public ServerHealth with(List<String> obstacles, List<String> warnings) {
        return adding(ProblemCode.OTHER.problems(obstacles), ProblemCode.OTHER.problems(warnings));
    }

    /** Returns this health as a deployment must see it. It is ready only if the server adds fault tolerance too. */
    public ServerHealth forAdmission(PaxosServer server) {
        return adding(RunningServers.of(server).probes().admissionObstacles(), List.of());
    }

    private ServerHealth adding(List<Problem> obstacles, List<Problem> warnings) {
        List<Problem> all =
                Stream.of(obstacles, problems, warnings).flatMap(List::stream).toList();
        return new ServerHealth(live, ready && obstacles.isEmpty(), all);
    }
}
