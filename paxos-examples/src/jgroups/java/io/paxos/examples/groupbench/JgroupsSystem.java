// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jgroups.JChannel;
import org.jgroups.protocols.raft.RAFT;

/** jgroups-raft with the protocols of its sample configuration, but over TCP, and with a force for each append. */
final class JgroupsSystem implements MeasuredSystem {
    /** Without {@code tcp_nodelay}, single commands would stall for 40 ms. */
    private static final String STACK = """
            <config xmlns="urn:org:jgroups">
              <TCP bind_addr="%s" bind_port="%d" port_range="0" diag.enabled="false" tcp_nodelay="true"/>
              <TCPPING initial_hosts="%s" port_range="0"/>
              <MERGE3 min_interval="1000" max_interval="3000"/>
              <FD_ALL3/>
              <VERIFY_SUSPECT timeout="1500"/>
              <pbcast.NAKACK2 xmit_interval="500" use_mcast_xmit="false"/>
              <UNICAST3 xmit_interval="500" conn_expiry_timeout="0"/>
              <pbcast.STABLE desired_avg_gossip="50000" max_bytes="4M"/>
              <raft.NO_DUPES/>
              <pbcast.GMS print_local_addr="false" join_timeout="2000"/>
              <UFC max_credits="2M" min_threshold="0.4"/>
              <MFC max_credits="2M" min_threshold="0.4"/>
              <FRAG4 frag_size="60K"/>
              <raft.ELECTION/>
              <raft.RAFT members="n1,n2,n3" raft_id="n%d"/>
              <raft.REDIRECT/>
            </config>
            """;

    public static void main(String[] arguments) {
        System.setProperty("java.net.preferIPv4Stack", "true");
        new WorkerCommands(new JgroupsSystem()).serve();
    }

    @Override
    public MeasuredServer start(ClusterShape shape, int server, Path directory) throws IOException {
        String peers = IntStream.rangeClosed(1, SERVERS)
                .mapToObj(peer -> ADDRESS + "[" + (shape.basePort() + peer) + "]")
                .collect(Collectors.joining(","));
        String stack = STACK.formatted(ADDRESS, shape.basePort() + server, peers, server);
        try {
            var channel = new JChannel(new ByteArrayInputStream(stack.getBytes(StandardCharsets.UTF_8)));
            RAFT raft = channel.getProtocolStack().findProtocol(RAFT.class);
            raft.logDir(directory.toString()).logUseFsync(true);
            var replica = new JgroupsReplica(channel.name("n" + server));
            channel.connect("bench");
            return replica;
        } catch (Exception failed) {
            throw new IOException("jgroups-raft cannot start", failed);
        }
    }
}
