// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import static io.paxos.internal.host.placement.Placements.n;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FailedReplicasTest {
    private static HostRecord hostWith(SortedMap<String, String> services) {
        return new HostRecord(new PlannedHost(n(1), "", "", PlannedHost.Goal.SERVE), 0, services);
    }

    private static SortedMap<String, String> servicesWith(List<Integer> failed) {
        SortedMap<String, String> services = HostRecord.servicesOf(new TreeMap<>(), HostUsage.UNKNOWN);
        FailedReplicas.of(new TreeSet<>(failed)).addTo(services);
        return services;
    }

    @Test
    void thousandsOfFailuresFitIntoAServiceAndTheOmittedGroupsStayUncertain() {
        List<Integer> groups = IntStream.rangeClosed(998_001, 1_000_000).boxed().toList();
        HostRecord host = hostWith(servicesWith(groups));
        assertEquals(new FailedReplicas(2_000, groups.subList(0, 32)), host.failures());
        assertEquals(
                List.of(false, true, true),
                Stream.of(998_000, 998_001, 999_000)
                        .map(host.failures()::mayInclude)
                        .toList());
        assertEquals(Map.of(), host.addresses());
    }

    @Test
    void theReservedServicesKeepTheirFormat() {
        assertEquals(
                Map.of("paxos.failed", "2,3,7", "paxos.usage", "+100000000000000,100000000000000,0"),
                servicesWith(List.of(3, 7)));
    }

    @Test
    void malformedReportAndOneThatARollbackHasLeftCountAsNone() {
        SortedMap<String, String> services = servicesWith(List.of(3, 7));
        assertEquals("2,3,7", services.get(FailedReplicas.SERVICE));
        services.remove(HostUsage.SERVICE);
        assertEquals(FailedReplicas.NONE, hostWith(services).failures());

        services = servicesWith(List.of());
        services.put(FailedReplicas.SERVICE, "2,x");
        assertEquals(FailedReplicas.NONE, hostWith(services).failures());
    }
}
