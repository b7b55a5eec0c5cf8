// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.paxos.LogOrigin;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.model.EpochList;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.wire.ClientMessage.Await;
import io.paxos.transport.netty.internal.wire.ClientMessage.Group;
import io.paxos.transport.netty.internal.wire.ClientMessage.Joined;
import io.paxos.transport.netty.internal.wire.ClientMessage.LeaderHint;
import io.paxos.transport.netty.internal.wire.ClientMessage.Routes;
import io.paxos.transport.netty.internal.wire.ClientMessage.RoutesWanted;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes the bodies of the messages about groups. */
final class GroupFields {
    private static final int ID_BYTES = 16;
    private static final int HOST_BYTES_MIN = 4 + 2 + 2;
    private static final int GROUP_BYTES_MIN = 4 + ID_BYTES + 2 + 2 + 4 + 4;

    private GroupFields() {}

    static Group readGroup(ByteBuffer in) {
        int number = in.getInt();
        AllowedRange.require("group", number, 0, GroupRoute.NUMBER_MAX);
        return new Group(number);
    }

    static RoutesWanted readRoutesWanted(ByteBuffer in) {
        return new RoutesWanted(ClientFields.requireNotNegative("revision", in.getLong()), in.getLong());
    }

    static Routes readRoutes(ByteBuffer in) {
        Routes routes = new Routes(
                ClientFields.requireNotNegative("revision", in.getLong()),
                in.getLong(),
                ClientFields.readList("hosts", in, 0, HOST_BYTES_MIN, GroupFields::readHost),
                ClientFields.readList("groups", in, 0, GROUP_BYTES_MIN, GroupFields::readGroupRoute));
        if (!in.hasRemaining()) {
            return routes;
        }
        long slot = in.getLong();
        AllowedRange.require("slot", slot, 1, Long.MAX_VALUE);
        return routes.withEpochs(slot, EpochList.decode(in));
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

    static List<NodeId> readNodes(String name, ByteBuffer in) {
        return ClientFields.readList(name, in, 0, 4, bytes -> new NodeId(bytes.getInt()));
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
}
