// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import static io.paxos.internal.base.Checks.checkArgument;
import static java.util.function.Function.identity;

import io.paxos.internal.base.PlainText;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.AddressList;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import io.paxos.transport.netty.internal.tls.SecretSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;

/**
 * The identity, the directory and the addresses of this member.
 *
 * @param transport a builder with the addresses, and the secret or the TLS files
 */
record MemberSetup(
        ClusterId cluster, NodeId node, List<NodeId> voters, Path directory, NettyTransportBuilder transport) {
    /** The address of a lone member that needs no fixed port, such as {@code n1=127.0.0.1:0}. */
    private static final Pattern LONE_PEER_WITHOUT_PORT = Pattern.compile("\\s*(n\\d+)\\s*=\\s*([\\w.-]+):0[\\s,]*");

    /** Returns the setup of a lone member that no other process can find. */
    static MemberSetup temporary(Path directory) {
        NodeId only = new NodeId(1);
        NettyTransportBuilder transport = NettyTransport.builder().bind("127.0.0.1", 0);
        if (System.getenv(SecretSource.VARIABLE) != null || System.getenv(SecretSource.FILE_VARIABLE) != null) {
            transport.secret(newSecret()); // the builder would otherwise read the secret of a real cluster
        }
        return new MemberSetup(new ClusterId("temporary"), only, List.of(only), directory, transport);
    }

    private static String newSecret() {
        try {
            return ClusterSecret.generate();
        } catch (IOException failed) {
            throw new PropertyException("paxos.temporary: " + failed.getMessage(), failed);
        }
    }

    static MemberSetup read(PaxosProperties properties, BeanFactory beans) {
        ClusterId cluster = properties.require("cluster", String.class, ClusterId::new);
        NettyTransportBuilder transport = NettyTransport.builder();
        Map<NodeId, Address> peers = properties.peers(list -> addPeers(list, transport));
        NodeId node = properties
                .find("node", String.class, name -> idOf(name, peers))
                .orElseThrow(
                        () -> new PropertyException("paxos.node: missing; a test needs @TemporaryNode instead", null));
        List<NodeId> voters =
                properties.findList("voters", MemberSetup::parseIds).orElse(List.copyOf(peers.keySet()));
        Path directory = properties.requireDirectory();
        properties
                .find("bind", String.class, Address::parseArgument)
                .ifPresent(at -> transport.bind(at.host(), at.port()));
        properties.find("advertise", String.class, text -> {
            Address announced = Address.parseArgument(text);
            return transport.advertise(announced.host(), announced.port());
        });
        addSecret(properties, transport);
        addTls(properties, beans, transport);
        return new MemberSetup(cluster, node, voters, directory, transport);
    }

    private static Map<NodeId, Address> addPeers(String list, NettyTransportBuilder transport) {
        Matcher lone = LONE_PEER_WITHOUT_PORT.matcher(list);
        if (lone.matches()) {
            transport.bind(lone.group(2), 0);
            return Map.of(NodeId.parse(lone.group(1)), new Address(lone.group(2), 0));
        }
        transport.peers(list);
        return AddressList.parseByNode("peers", list);
    }

    private static List<NodeId> parseIds(String list) {
        return AddressList.entriesOf("voters", list, "n1,n2,n3").stream()
                .map(NodeId::parse)
                .toList();
    }

    /** @param name an id, or the host name of a peer, with or without its domain */
    static NodeId idOf(String name, Map<NodeId, Address> peers) {
        if (name.matches("n?\\d+")) {
            return NodeId.parse(name);
        }
        List<NodeId> found = peers.entrySet().stream()
                .filter(peer -> (peer.getValue().host() + ".").startsWith(name + "."))
                .map(Map.Entry::getKey)
                .toList();
        checkArgument(found.size() == 1, "'" + name + "' is no id such as n1, nor the host of one of paxos.peers");
        return found.get(0);
    }

    /** Leaves the two variables to the builder, which ignores them on a node with own certificates. */
    private static void addSecret(PaxosProperties properties, NettyTransportBuilder transport) {
        properties.requireAtMostOne("secret", "secret-file");
        properties
                .find("secret", String.class, identity())
                .filter(secret -> !isValueOf(SecretSource.VARIABLE, secret))
                .ifPresent(transport::secret);
        properties
                .findPath("secret-file")
                .filter(file -> !isValueOf(SecretSource.FILE_VARIABLE, file.toString()))
                .ifPresent(transport::secretFile);
    }

    private static boolean isValueOf(String variable, String value) {
        String given = System.getenv(variable);
        return given != null && PlainText.trim(given).equals(value);
    }

    private static void addTls(PaxosProperties properties, BeanFactory beans, NettyTransportBuilder transport) {
        boolean hasFiles = Stream.of("tls-certificate", "tls-key", "tls-ca").anyMatch(properties::isSet);
        if (hasFiles) {
            transport.tls(
                    properties.requirePath("tls-certificate"),
                    properties.requirePath("tls-key"),
                    properties.requirePath("tls-ca"));
        }
        properties.find("tls-bundle", String.class, name -> {
            checkArgument(!hasFiles, "it replaces paxos.tls-certificate, paxos.tls-key and paxos.tls-ca; remove those");
            return transport.tlsFrom(BundleSource.of(beans, name, true));
        });
        properties.find("tls-mode", TlsMode.class, transport::tlsMode);
    }
}
