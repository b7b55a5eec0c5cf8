// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.nodes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.host.placement.FailedReplicas;
import io.paxos.internal.host.placement.HostRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.Placements;
import io.paxos.internal.host.placement.Report;
import io.paxos.model.NodeId;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The marks of host 1, in a cluster of three hosts and three groups. */
final class SubmissionMarksTest {

    private enum Mark {
        VERSION_1,
        VERSION_2,
        DELEGATING
    }

    private Placement placement = Placements.founded(Placements.planned(3, 0, 3, 3));
    private List<NodeId> reachable = nodes(2, 3);

    private RelayPorts ports() {
        return (RelayPorts) Proxy.newProxyInstance(
                RelayPorts.class.getClassLoader(),
                new Class<?>[] {RelayPorts.class},
                (ports, method, arguments) -> switch (method.getName()) {
                    case "placement" -> placement;
                    case "isReachable" -> reachable.contains(arguments[0]);
                    case "writesExchange2" -> true;
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    /** The submission arrives with a mark, which the host must replace. */
    private Mark markOf(int... groups) {
        List<Part> parts = IntStream.of(groups)
                .mapToObj(group -> new Part(group, List.of(new byte[1])))
                .toList();
        byte[] payload = new SubmissionMarks(n(1), ports()).encode(new Submission(parts, null, true));
        if (!ExchangeCodec.isVersion2(payload)) {
            return Mark.VERSION_1;
        }
        return ((Submission) ExchangeCodec.decode(payload)).mayDelegate() ? Mark.DELEGATING : Mark.VERSION_2;
    }

    private void report(int host, FailedReplicas failures) {
        var services = HostRecord.servicesOf(
                new TreeMap<>(), placement.hosts().get(n(host)).usage());
        failures.addTo(services);
        placement = Placements.accepted(placement, Placements.reports(new Report.Advertised(n(host), services)));
    }

    @Test
    void onlyTheSecondOfTwoListedGroupsMayDecide() {
        assertEquals(Mark.DELEGATING, markOf(1, 2));
        assertEquals(Mark.VERSION_2, markOf(1));
        assertEquals(Mark.VERSION_2, markOf(1, 2, 3));
        assertEquals(Mark.VERSION_2, markOf(1, 9));
    }

    @Test
    void anUnreachableHostDoesNotDelayVersion2() {
        reachable = nodes(2);

        assertEquals(Mark.DELEGATING, markOf(1, 2));
    }

    @Test
    void aHostWithoutAPlacementKeepsVersion1() {
        placement = Placement.EMPTY;

        assertEquals(Mark.VERSION_1, markOf(1, 2));
    }

    @Test
    void aGroupWithoutARunningQuorumDoesNotDecide() {
        report(2, new FailedReplicas(1, List.of(2)));
        report(3, FailedReplicas.NONE);
        reachable = nodes(2);

        assertEquals(Mark.VERSION_2, markOf(1, 2));
        assertEquals(Mark.DELEGATING, markOf(1, 3));
    }
}
