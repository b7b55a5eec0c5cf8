// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.paxos.LogOrigin;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.SettingRange;
import io.paxos.transport.netty.internal.wire.ClientMessage.Await;
import io.paxos.transport.netty.internal.wire.ClientMessage.Group;
import io.paxos.transport.netty.internal.wire.ClientMessage.Join;
import io.paxos.transport.netty.internal.wire.ClientMessage.Joined;
import io.paxos.transport.netty.internal.wire.ClientMessage.LeaderHint;
import io.paxos.transport.netty.internal.wire.ClientMessage.NotHosted;
import io.paxos.transport.netty.internal.wire.ClientMessage.Routes;
import io.paxos.transport.netty.internal.wire.ClientMessage.RoutesWanted;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the bodies of the messages about groups. */
final class GroupFields {
    private static final int ID_BYTES = 16;
    private static final int HOST_BYTES_MIN = 4 + 2 + 2;
    private static final int GROUP_BYTES_MIN = 4 + ID_BYTES + 2 + 2 + 4 + 4;

    /** The size of the root, the parent and the slot. A negated group number announces them. */
    private static final int DESCENT_BYTES = 4 + 4 + 8;

    private GroupFields() {}

    static boolean handles(ClientMessage message) {
        return message instanceof Group
                || message instanceof RoutesWanted
                || message instanceof Routes
                || message instanceof Join
                || message instanceof Joined
                || message instanceof NotHosted
                || message instanceof Await;
    }

    static long length(ClientMessage message) {
        if (message instanceof Group) {
            return 4;
        }
        if (message instanceof Await) {
            return 8 + 12 + 4;
        }
        if (message instanceof Routes routes) {
            long length = 8 + 8 + 4 + 4;
            for (HostRoute host : routes.hosts()) {
                length += ClientFields.hintLength(hintOf(host));
            }
            for (GroupRoute group : routes.groups()) {
                length += GROUP_BYTES_MIN
                        + (group.isChild() ? DESCENT_BYTES : 0)
                        + 4L * (group.voters().size() + group.learners().size());
            }
            return length;
        }
        return message instanceof Joined ? ID_BYTES + 4 + 4 + 4 : ID_BYTES; // RoutesWanted is two longs, like an id
    }

    /** A host has the encoding of a leader. */
    private static LeaderHint hintOf(HostRoute host) {
        Address address = host.address();
        return address == null
                ? new LeaderHint(host.node(), "", 0)
                : new LeaderHint(host.node(), address.host(), address.port());
    }

    static void write(ClientMessage message, ByteBuffer out) {
        if (message instanceof Group group) {
            out.putInt(group.number());
        } else if (message instanceof RoutesWanted wanted) {
            out.putLong(wanted.knownRevision()).putLong(wanted.confirmation());
        } else if (message instanceof Routes routes) {
            out.putLong(routes.revision()).putLong(routes.confirmation());
            out.putInt(routes.hosts().size());
            routes.hosts().forEach(host -> ClientFields.write(hintOf(host), out));
            out.putInt(routes.groups().size());
            routes.groups().forEach(group -> write(group, out));
        } else if (message instanceof Await await) {
            ClientFields.write(await.transaction(), out.putLong(await.id()));
            out.putInt(await.timeoutMillis());
        } else if (message instanceof Join join) {
            write(join.founding(), out);
        } else if (message instanceof Joined joined) {
            write(joined.founding(), out);
            out.putInt(joined.readsMax()).putInt(joined.commandBytesMax());
            out.putInt(joined.leader().number());
        } else {
            write(((NotHosted) message).founding(), out);
        }
    }

    private static void write(GroupRoute group, ByteBuffer out) {
        if (group.isChild()) {
            LogOrigin origin = group.origin();
            out.putInt(-group.number()).putInt(group.root());
            out.putInt(origin == null ? 0 : origin.parent()).putLong(origin == null ? 0 : origin.slot());
        } else {
            out.putInt(group.number());
        }
        write(group.founding(), out);
        out.putShort((short) group.firstHashSlot()).putShort((short) group.hashSlotCount());
        write(group.voters(), out);
        write(group.learners(), out);
    }

    private static void write(List<NodeId> nodes, ByteBuffer out) {
        out.putInt(nodes.size());
        nodes.forEach(node -> out.putInt(node.number()));
    }

    private static void write(FoundingId id, ByteBuffer out) {
        out.putLong(id.high()).putLong(id.low());
    }

    static Group readGroup(ByteBuffer in) {
        int number = in.getInt();
        SettingRange.require("group", number, 0, GroupRoute.NUMBER_MAX);
        return new Group(number);
    }

    static RoutesWanted readRoutesWanted(ByteBuffer in) {
        return new RoutesWanted(ClientFields.requireNotNegative("revision", in.getLong()), in.getLong());
    }

    static Routes readRoutes(ByteBuffer in) {
        return new Routes(
                ClientFields.requireNotNegative("revision", in.getLong()),
                in.getLong(),
                readList("hosts", in, HOST_BYTES_MIN, GroupFields::readHost),
                readList("groups", in, GROUP_BYTES_MIN, GroupFields::readGroupRoute));
    }

    private static HostRoute readHost(ByteBuffer in) {
        LeaderHint host = ClientFields.readHint(in);
        return new HostRoute(host.node(), host.host().isEmpty() ? null : new Address(host.host(), host.port()));
    }

    private static GroupRoute readGroupRoute(ByteBuffer in) {
        int signed = in.getInt();
        int root = signed < 0 ? in.getInt() : signed;
        LogOrigin origin = signed < 0 ? readOrigin(in) : null;
        if (root == -signed) {
            throw new IllegalArgumentException("group: " + signed + " is neither a group nor the child of another");
        }
        return new GroupRoute(
                signed < 0 ? -signed : signed,
                readId(in),
                Short.toUnsignedInt(in.getShort()),
                Short.toUnsignedInt(in.getShort()),
                readNodes("voters", in),
                readNodes("learners", in),
                root,
                origin);
    }

    private static @Nullable LogOrigin readOrigin(ByteBuffer in) {
        int parent = in.getInt();
        long slot = in.getLong();
        return parent == 0 && slot == 0 ? null : new LogOrigin(parent, slot);
    }

    private static List<NodeId> readNodes(String name, ByteBuffer in) {
        return readList(name, in, 4, bytes -> new NodeId(bytes.getInt()));
    }

    static Joined readJoined(ByteBuffer in) {
        return new Joined(
                readId(in),
                ClientFields.requirePositive("readsMax", in.getInt()),
                ClientFields.requirePositive("commandBytesMax", in.getInt()),
                new NodeId(in.getInt()));
    }

    static Await readAwait(ByteBuffer in) {
        return new Await(
                in.getLong(),
                new Position(in.getLong(), in.getInt()),
                ClientFields.requirePositive("timeout", in.getInt()));
    }

    static FoundingId readId(ByteBuffer in) {
        return new FoundingId(in.getLong(), in.getLong());
    }

    /** Reads a list that may be empty. */
    private static <T> List<T> readList(
            String name, ByteBuffer in, int elementBytesMin, Function<ByteBuffer, T> element) {
        int count = LogFields.readCount(in, name, elementBytesMin);
        List<T> list = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            list.add(element.apply(in));
        }
        return list;
    }
}
