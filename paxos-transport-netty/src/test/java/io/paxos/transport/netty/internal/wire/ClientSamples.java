// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.paxos.LogOrigin;
import io.paxos.ReadLevel;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.EpochList;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.session.SessionOpening;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.wire.ClientMessage.LeaderHint;
import io.paxos.transport.netty.internal.wire.ClientMessage.LogStatus;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadRequest;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadStatus;
import io.paxos.transport.netty.internal.wire.ClientMessage.Reason;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One message of each kind, as the golden files hold them. */
public final class ClientSamples {
    public static final SessionId SESSION = new SessionId(0, 0x1122_3344_5566_7788L);

    private ClientSamples() {}

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    public static Map<String, ClientMessage> goldens() {
        Map<String, ClientMessage> all = new TreeMap<>();
        all.put("hello", new ClientMessage.Hello(1, 1, 4 << 20, "orders", "till-7"));
        LeaderHint leader = new LeaderHint(new NodeId(2), "b.example", 7400);
        all.put(
                "welcome",
                new ClientMessage.Welcome(
                        1, "orders", new NodeId(1), 4 << 20, 4_096, 16 << 20, 1_024, 1 << 20, 123_456, leader));
        all.put("refusal", new ClientMessage.Refusal(Reason.TOO_MANY_CONNECTIONS, "as many clients as are allowed"));
        all.put("attach", new ClientMessage.Attach(SESSION, 1));
        all.put("attached", new ClientMessage.Attached(SESSION, 43, 123_456));
        all.put("detach", new ClientMessage.Detach(SESSION));
        SessionOpening opening = new SessionOpening(0x0102_0304_0506_0708L, 0x090a_0b0c_0d0e_0f10L, 120_000, 243_456);
        all.put(
                "submit",
                new ClientMessage.Submit(List.of(
                        new Command(Command.Kind.SESSION_OPEN, SESSION, 1, 1, 1, opening.encode()),
                        new Command(Command.Kind.COMMAND, SESSION, 1, 44, 43, ascii("add 5")),
                        new Command(Command.Kind.SESSION_CLOSE, SESSION, 1, 45, 43, new byte[0]))));
        all.put(
                "results",
                new ClientMessage.Results(
                        SESSION,
                        List.of(
                                new SessionResult(43, SessionResult.Status.APPLIED, new Position(1_000, 2), ascii("5")),
                                new SessionResult(44, SessionResult.Status.RESULT_GONE, null, new byte[0]),
                                new SessionResult(
                                        45, SessionResult.Status.EXPIRED, new Position(1_001, 0), new byte[0]))));
        all.put("gap", new ClientMessage.Gap(SESSION, 44));
        all.put("refused", new ClientMessage.Refused(SESSION, 44, SessionReceiver.Refusal.OVERLOADED));
        all.put("ended", new ClientMessage.Ended(SESSION, "the node stops"));
        all.put(
                "reads",
                new ClientMessage.Reads(List.of(
                        new ReadRequest(7, ReadLevel.LINEARIZABLE, 5_000, ascii("sum")),
                        new ReadRequest(8, ReadLevel.atLeast(1_000), 250, ascii("sum")))));
        all.put(
                "answers",
                new ClientMessage.Answers(List.of(
                        new ReadAnswer(7, ReadStatus.ANSWERED, 1_002, 0, ascii("5")),
                        new ReadAnswer(8, ReadStatus.NO_LEADER, 0, -1, ascii("no leader confirmed")))));
        all.put("leader", new ClientMessage.Leader(LeaderHint.NONE));
        all.put("ping", new ClientMessage.Ping(0x0011_2233_4455_6677L));
        all.put("pong", new ClientMessage.Pong(0x0011_2233_4455_6677L, 123_457));
        all.put("rejected", new ClientMessage.Rejected(SESSION, 44, true, "no such account"));
        all.put("subscribe", new ClientMessage.Subscribe(-7, ascii("sum")));
        all.put("unsubscribe", new ClientMessage.Unsubscribe(-7));
        all.put("founded", new ClientMessage.Founded(new FoundingId(0x0102030405060708L, -2)));
        all.put("fetch", new ClientMessage.Fetch(9, new Position(1_000, 2), 1_000));
        all.put("locate", new ClientMessage.Locate(10, true));
        all.put(
                "hold",
                new ClientMessage.Hold(11, new HoldName("billing"), new Position(1_000, 2), new FoundingId(3, -4)));
        List<Entry> entries = List.of(
                new Entry(new Position(1_000, 2), 123_456, SESSION, ascii("add 5")),
                new Entry(new Position(1_001, 0), 123_457, SESSION, new byte[0]));
        all.put(
                "page",
                new ClientMessage.Page(
                        9,
                        LogStatus.ANSWERED,
                        new Position(1_002, 0),
                        1_005,
                        "",
                        entries,
                        new FoundingId(3, -4),
                        List.of(new NodeId(2), new NodeId(5))));
        List<byte[]> events = List.of(ascii("added"), new byte[0]);
        Entry withEvents = new Entry(new Position(1_000, 2), 123_456, SESSION, ascii("add 5"), events);
        all.put(
                "page_with_events",
                new ClientMessage.Page(9, LogStatus.ANSWERED, new Position(1_001, 0), 1_005, "", List.of(withEvents)));
        all.put("login", new ClientMessage.Login("billing", "s\u00e9same".getBytes(StandardCharsets.UTF_8)));
        all.put("logged_in", new ClientMessage.LoggedIn(ClientRight.WRITE));
        FoundingId log = new FoundingId(3, -4);
        all.put("group", new ClientMessage.Group(7));
        all.put("routes_wanted", new ClientMessage.RoutesWanted(41, 2));
        all.put(
                "routes",
                new ClientMessage.Routes(
                        42,
                        2,
                        List.of(
                                new HostRoute(new NodeId(2), new Address("b.example", 7400)),
                                new HostRoute(new NodeId(5), null)),
                        List.of(
                                new GroupRoute(
                                        1,
                                        log,
                                        0,
                                        16_384,
                                        List.of(new NodeId(2), new NodeId(5)),
                                        List.of(new NodeId(6)),
                                        1,
                                        null),
                                new GroupRoute(7, FoundingId.NONE, 0, 0, List.of(), List.of(), 7, null))));
        all.put(
                "routes_with_children",
                new ClientMessage.Routes(
                        43,
                        0,
                        List.of(),
                        List.of(
                                new GroupRoute(
                                        3,
                                        log,
                                        8_192,
                                        4_096,
                                        List.of(new NodeId(2)),
                                        List.of(),
                                        1,
                                        new LogOrigin(2, 1_000)),
                                new GroupRoute(4, FoundingId.NONE, 12_288, 4_096, List.of(), List.of(), 1, null))));
        byte[] range = new GroupRange(43, new HashSlotRange(0, 8_192), 4_096, false).encode();
        all.put(
                "results_with_fence",
                new ClientMessage.Results(
                        SESSION, List.of(new SessionResult(44, SessionResult.Status.KEY_MOVED, null, range))));
        all.put("join", new ClientMessage.Join(log));
        all.put("joined", new ClientMessage.Joined(log, 1_024, 1 << 20, new NodeId(2)));
        all.put("not_hosted", new ClientMessage.NotHosted(log));
        all.put("await", new ClientMessage.Await(12, new Position(1_000, 2), 1_000));
        var declined = new SessionResult(44, SessionResult.Status.DECLINED, new Position(1_001, 0), new byte[] {1});
        all.put("results_with_decline", new ClientMessage.Results(SESSION, List.of(declined)));
        all.put("time", new ClientMessage.Time(0x060a24181e4007L));
        ByteBuffer epochs = ByteBuffer.allocate(35).put((byte) 1).putShort((short) 2);
        epochs.putLong(900).putLong(0x0102030405060709L).putLong(901).putLong(-2);
        EpochList list = EpochList.decode(epochs.flip());
        all.put("epochs", new ClientMessage.Epochs(log, list));
        all.put("routes_with_epochs", new ClientMessage.Routes(43, 2, List.of(), List.of(), 950, list));
        return all;
    }
}
