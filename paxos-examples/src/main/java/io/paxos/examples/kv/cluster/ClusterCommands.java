// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.HostLayout;
import io.paxos.examples.kv.redis.Action;
import io.paxos.examples.kv.redis.ClientOptions;
import io.paxos.examples.kv.redis.CommandTable;
import io.paxos.examples.kv.redis.HandshakeCommands;
import io.paxos.examples.kv.redis.OptionParser;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.model.ClusterId;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.report.InfoWriter;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Answers {@code CLUSTER}. Each host appears as a master without replicas, with the slots of the groups it owns. */
public record ClusterCommands(ClusterId cluster, ClusterRoutes routes) {

    /** A host as Redis clients see it. */
    private record Master(NodeId node, Address address, boolean isReachable, List<GroupLayout> groups) {}

    /** Translates {@code CLUSTER subcommand ...}. */
    public Action parse(List<byte[]> arguments) {
        String subcommand = OptionParser.keyword(arguments.get(0));
        Function<ClientOptions, byte[]> answer = switch (subcommand) {
            case "KEYSLOT" -> client -> RespReply.integer(HashSlots.of(arguments.get(1)));
            case "MYID" -> client -> RespReply.bulk(idOf(routes.self));
            case "INFO" -> client -> client.encodeText(info());
            case "SLOTS" -> client -> withMasters(masters -> slots(masters, client));
            case "SHARDS" -> client -> withMasters(masters -> shards(masters, client));
            case "NODES" -> client -> withMasters(masters -> client.encodeText(nodes(masters)));
            default -> null;
        };
        if (answer == null) {
            return HandshakeCommands.unknownSubcommand("CLUSTER", CommandTable.texts(arguments));
        }
        return arguments.size() == (subcommand.equals("KEYSLOT") ? 2 : 1)
                ? new Action.Describe(answer)
                : new Action.Reject(CommandTable.wrongArity("CLUSTER|" + subcommand));
    }

    private byte[] withMasters(Function<List<Master>, byte[]> answer) {
        SlotMap map = routes.refresh();
        return map == null ? RespReply.error(ClusterRoutes.STARTING) : answer.apply(mastersOf(map));
    }

    private List<Master> mastersOf(SlotMap map) {
        ClusterLayout layout = map.layout();
        Map<NodeId, List<GroupLayout>> owned = map.ranges().stream()
                .collect(Collectors.groupingBy(
                        range -> range.owner().host(), Collectors.mapping(SlotMap.Range::group, Collectors.toList())));
        return Stream.concat(layout.hosts().stream().map(HostLayout::node), Stream.of(routes.self))
                .distinct()
                .flatMap(node -> routes.addressOf(layout, node).stream()
                        .map(address -> new Master(
                                node, address, routes.isReachable(node), owned.getOrDefault(node, List.of()))))
                .toList();
    }

    /** The ranges of unreachable masters come last, because redis-py sends its first commands to the first master. */
    private byte[] slots(List<Master> masters, ClientOptions client) {
        Map<Integer, byte[]> ranges = new TreeMap<>();
        for (Master master : masters) {
            byte[] owner = RespReply.array(List.of(
                    RespReply.bulk(master.address.host()),
                    RespReply.integer(master.address.port()),
                    RespReply.bulk(idOf(master.node)),
                    client.encodeMap(List.of())));
            for (GroupLayout group : master.groups) {
                int first = group.firstHashSlot();
                ranges.put(
                        master.isReachable ? first : HashSlots.COUNT + first,
                        RespReply.array(
                                List.of(RespReply.integer(first), RespReply.integer(lastSlotOf(group)), owner)));
            }
        }
        return RespReply.array(List.copyOf(ranges.values()));
    }

    private byte[] shards(List<Master> masters, ClientOptions client) {
        return RespReply.array(
                masters.stream().map(master -> shard(master, client)).toList());
    }

    private byte[] shard(Master master, ClientOptions client) {
        List<byte[]> bounds = master.groups.stream()
                .flatMap(group -> Stream.of(group.firstHashSlot(), lastSlotOf(group)))
                .map(RespReply::integer)
                .toList();
        byte[] node = client.encodeMap(List.of(
                RespReply.bulk("id"), RespReply.bulk(idOf(master.node)),
                RespReply.bulk("port"), RespReply.integer(master.address.port()),
                RespReply.bulk("ip"), RespReply.bulk(master.address.host()),
                RespReply.bulk("endpoint"), RespReply.bulk(master.address.host()),
                RespReply.bulk("role"), RespReply.bulk("master"),
                RespReply.bulk("replication-offset"), RespReply.integer(0),
                RespReply.bulk("health"), RespReply.bulk(master.isReachable ? "online" : "fail")));
        return client.encodeMap(List.of(
                RespReply.bulk("slots"), RespReply.array(bounds),
                RespReply.bulk("nodes"), RespReply.array(List.of(node))));
    }

    /** Lists a line per host. There is no cluster bus, so its port is 0. The host's number serves as its epoch. */
    private String nodes(List<Master> masters) {
        StringBuilder text = new StringBuilder();
        for (Master master : masters) {
            String flags =
                    master.node.equals(routes.self) ? "myself,master" : master.isReachable ? "master" : "master,fail";
            text.append(idOf(master.node) + " " + master.address.host() + ":" + master.address.port() + "@0 " + flags)
                    .append(" - 0 0 " + master.node.number() + (master.isReachable ? " connected" : " disconnected"));
            master.groups.forEach(group -> text.append(" " + group.firstHashSlot() + "-" + lastSlotOf(group)));
            text.append('\n');
        }
        return text.toString();
    }

    /** The state is {@code ok} while any group serves, because some clients would otherwise refuse all keys. */
    private String info() {
        SlotMap map = routes.refresh();
        List<Master> masters = map == null ? List.of() : mastersOf(map);
        int assigned = map == null ? 0 : HashSlots.COUNT;
        int failed = Stream.ofNullable(map)
                .flatMap(known -> known.ranges().stream())
                .filter(range -> range.owner().contact() != GroupOwner.Contact.CONFIRMED)
                .mapToInt(range -> range.group().hashSlotCount())
                .sum();
        InfoWriter page = new InfoWriter();
        page.field("cluster_state", failed == assigned ? "fail" : "ok");
        page.field("cluster_slots_assigned", assigned);
        page.field("cluster_slots_ok", assigned - failed);
        page.field("cluster_slots_pfail", 0);
        page.field("cluster_slots_fail", failed);
        page.field("cluster_known_nodes", Math.max(1, masters.size()));
        page.field(
                "cluster_size",
                masters.stream().filter(master -> !master.groups.isEmpty()).count());
        page.field("cluster_current_epoch", map == null ? 0 : map.layout().revision());
        page.field("cluster_my_epoch", routes.self.number());
        return page.text();
    }

    private static int lastSlotOf(GroupLayout group) {
        return group.firstHashSlot() + group.hashSlotCount() - 1;
    }

    /** Returns the SHA-1 of the names of cluster and host, which has the length of a Redis node id. */
    private String idOf(NodeId host) {
        try {
            byte[] name = (cluster + " " + host).getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(name));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-1", e);
        }
    }
}
