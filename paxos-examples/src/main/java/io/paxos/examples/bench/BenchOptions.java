// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import io.paxos.examples.bench.load.LoadPlace;
import io.paxos.examples.bench.load.LoadSpec;
import io.paxos.examples.cli.ProtocolOptions;
import io.paxos.transport.netty.Sockets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The validated options of a benchmark. A <em>load</em> is one measured workload; see {@link LoadSpec}.
 *
 * @param nodes the cluster size
 * @param protocol the quorums and the timing of the nodes
 * @param outstanding operations in flight, one load per value
 * @param sizes command sizes in bytes, one load per value
 * @param seconds the measured time per load
 * @param warmUpSeconds the maximum warm-up time
 * @param rounds the number of repetitions
 * @param rates fixed rates in operations per second, one load per value; if empty, {@code outstanding} applies
 * @param reads whether to measure reads too
 * @param place the process that generates the load
 * @param kills the number of leader kills; 0 for none
 * @param soakMinutes the duration of a soak test; 0 for none
 * @param prefills the log lengths, in commands, at which to run the loads; may be empty
 * @param snapshotEveryBytes bytes of log between snapshots; 0 for no snapshots
 * @param memberTls whether the members use TLS; each round measures one cluster per entry
 * @param tunings the settings; each round measures one cluster per entry. Only this list or {@code memberTls} has two
 * @param jvmOptions the options of the nodes' JVMs
 * @param data the parent of the data directories; null for the temporary directory
 * @param outputPrefix the path of the result files, without extension
 */
record BenchOptions(
        int nodes,
        ProtocolOptions protocol,
        List<Integer> outstanding,
        List<Integer> sizes,
        int seconds,
        int warmUpSeconds,
        int rounds,
        List<Long> rates,
        boolean reads,
        LoadPlace place,
        int kills,
        int soakMinutes,
        List<Long> prefills,
        long snapshotEveryBytes,
        List<Boolean> memberTls,
        List<Tuning> tunings,
        List<String> jvmOptions,
        @Nullable Path data,
        Path outputPrefix) {

    int clustersPerRound() {
        return memberTls.size() * tunings.size();
    }

    /** Describes the conditions of the measurement. */
    List<String> facts() {
        List<String> facts = new ArrayList<>();
        facts.add(nodes + (nodes == 1 ? " node" : " nodes") + " as processes on one machine, every command forced on a"
                + " quorum before it is answered");
        for (Tuning tuning : tunings) {
            String loads = tunings.size() > 1 && tuning == Tuning.DEFAULTS ? ", in the loads marked +defaults" : "";
            facts.add("settings " + tuning.label() + loads + ": " + tuning.description);
        }
        facts.add("sockets: " + (Sockets.preferred().equals(Sockets.NIO) ? "NIO" : "epoll")
                + "; limits on operations in flight raised to fit the load");
        if (!protocol.arguments().isEmpty()) {
            facts.add("protocol options: " + String.join(" ", protocol.arguments()));
        }
        facts.add("load made by " + place.description());
        facts.add("snapshots " + (snapshotEveryBytes == 0 ? "off" : "every " + snapshotEveryBytes + " bytes of log"));
        if (memberTls.contains(true)) {
            facts.add("mutual TLS between members" + (memberTls.size() == 1 ? "" : " in the loads marked +tls"));
        }
        facts.add("JVM options of the nodes: " + (jvmOptions.isEmpty() ? "none" : String.join(" ", jvmOptions)));
        return facts;
    }
}
