// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.examples.table.ToolCluster.tool;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.paxos.StateMachine;
import io.paxos.examples.kv.CommandRun;
import io.paxos.tables.Table;
import io.paxos.tables.WorkQueue;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.typed.Codec;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The commands for single rows and for queues, and the guards of the admin port. */
class TableRowsTest extends ToolTestBase {
    record Place(String tenant, OrderState state) {}

    record WideKey(Place place, int number, boolean flag, UUID id, Instant time, LocalDate day) {}

    record Mailbox(String address) {
        Mailbox {
            address = address.toLowerCase(Locale.ROOT);
        }
    }

    TableRowsTest(@TempDir Path home) throws IOException {
        super(home);
    }

    @Test
    void listShowsTheSchemaAndGetShowsARow() {
        putOrder(-7, "a", 5);

        assertLinesMatch(
                List.of(
                        "orders: 1 rows, \\d+ bytes",
                        "  key    long",
                        "  value  {invoice: String, state: enum [OPEN, PAID], cents: int}",
                        "  index  the unique index of orders on invoice",
                        "  index  the index of orders on state",
                        "all rows and stored requests use [\\d,]+ bytes of the quota of [\\d,]+"),
                node.run("table list").assertSucceeded().lines().toList());
        assertEquals(json("a", 5) + "\n", node.run("table get orders -7").assertSucceeded());
        node.run("table get orders 8").assertFailed(1, "the row 8 of orders does not exist");
        node.run("table get orders x").assertFailed(1, "the key 'x' is not of the type long");
        node.run("table get order 8").assertFailed(1, "there is no table order; the tables are [orders]");
    }

    @Test
    void aNestedKeyWithEachTypeIsFoundByItsTextAndByAPrefix() {
        Table<WideKey, Integer> wide = Table.of("wide", WideKey.class, Integer.class);
        for (String tenant : List.of("a", "ab")) {
            var place = new Place(tenant, OrderState.PAID);
            node.put(wide, new WideKey(place, -1, true, new UUID(0, 1), Instant.EPOCH, LocalDate.of(2027, 1, 5)), 3);
        }
        String place = "{\"place\":{\"tenant\":\"a\",\"state\":\"PAID\"}";
        String key = place + ",\"number\":-1,\"flag\":true,\"id\":\"00000000-0000-0000-0000-000000000001\","
                + "\"time\":\"1970-01-01T00:00:00Z\",\"day\":\"2027-01-05\"}";

        assertEquals("3\n", node.run("table get wide", key).assertSucceeded());
        assertEquals(
                "{\"key\":" + key + ",\"value\":3}\n",
                node.run("table scan wide", "--prefix", place + "}").assertSucceeded());
        node.run("table get wide", key.replace("PAID", "LOST")).assertFailed(1, "'LOST' is none of [OPEN, PAID]");
        node.run("table get wide", place + "}").assertFailed(1, "exactly the fields [place, number, flag, id, time");
    }

    sealed interface Shape {
        record Circle(int radius) implements Shape {}

        enum Dot implements Shape {
            SMALL
        }
    }

    record Drawing(Shape shape, Mailbox owner) {}

    @Test
    void putRefusesAnUnknownKindAndArgumentsThatTheLocaleHasDamaged() {
        Table<Integer, Drawing> drawings = Table.of("drawings", Integer.class, Drawing.class);
        node.put(drawings, 1, new Drawing(new Shape.Circle(1), new Mailbox("a")));
        String value = "{\"shape\":{\"@type\":\"Circle\",\"radius\":2},\"owner\":{\"address\":\"b\"}}";

        node.run("table put drawings 2", value.replace("Circle", "Cirlce")).assertFailed(1, "with one of [Circle]");
        node.run("table put drawings 2", value.replace("\"@type\":\"Circle\",", ""))
                .assertFailed(1, "with one of [Circle]");
        node.run("table put drawings 2", value.replace("{\"address\":\"b\"}", "[\"x\",1]"))
                .assertFailed(1, "the field owner must be");
        node.run("table put drawings 2", value.replace("\"b\"", "\"\ufffd\"")).assertFailed(1, "set LC_ALL=C.UTF-8");
        node.run("table get drawings", "\ufffd").assertFailed(1, "set LC_ALL=C.UTF-8");
        node.run("table put drawings 2", value).assertSucceeded();
        node.replace("drawings 2", value.replace(",\"radius\":2", "")).assertFailed(1, "the fields [shape.radius]");

        assertEquals(
                new Shape.Circle(2),
                node.tables().read(rows -> rows.get(drawings, 2)).orElseThrow().shape());
    }

    @Test
    void putAcceptsAnArrayOnlyForAConstantOfAnEnumKind() {
        Table<Integer, Drawing> drawings = Table.of("drawings", Integer.class, Drawing.class);
        node.put(drawings, 1, new Drawing(Shape.Dot.SMALL, new Mailbox("a")));
        String value = node.run("table get drawings 1").assertSucceeded().strip();

        for (String shape : List.of("[\"Circle\",5]", "[\"Dot\",\"SMAL\"]", "{\"@type\":\"Dot\"}")) {
            node.run("table put drawings 2", value.replace("[\"Dot\",\"SMALL\"]", shape))
                    .assertFailed(1, "the field shape");
        }
        node.run("table put drawings 2", value).assertSucceeded();

        assertEquals(Shape.Dot.SMALL, node.rowsOf(drawings).get(2).shape());
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = ByCard.class, name = "card"))
    interface Settlement {}

    record ByCard(int cents, String number) implements Settlement {}

    @Test
    void putNeedsTheKindUnderTheNameThatTheApplicationHasChosen() {
        Table<Integer, Settlement> settlements = Table.of("settlements", Integer.class, Settlement.class);
        node.put(settlements, 1, new ByCard(1, "x"));
        String value = "{\"kind\":\"card\",\"cents\":5,\"number\":\"x\"}";

        node.replace("settlements 1", "{\"cents\":5}").assertFailed(1, "needs \"kind\" with one of [card]");
        node.replace("settlements 1", value.replace("card", "crad")).assertFailed(1, "with one of [card]");
        node.replace("settlements 1", value).assertSucceeded();

        assertEquals(new ByCard(5, "x"), node.rowsOf(settlements).get(1));
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind", defaultImpl = OnAccount.class)
    @JsonSubTypes({@JsonSubTypes.Type(value = OnAccount.class, name = "account"), @JsonSubTypes.Type(OnLoan.class)})
    interface Booking {}

    record OnAccount(int cents) implements Booking {}

    record OnLoan(int cents) implements Booking {}

    record PlainBooking(int cents) {}

    @Test
    void rowsWithADefaultKindOrAnUnnamedOneAreImportedAgain() throws IOException {
        node.put(Table.of("bookings", Integer.class, PlainBooking.class), 1, new PlainBooking(1));
        Table<Integer, Booking> bookings = Table.of("bookings", Integer.class, Booking.class);
        node.put(bookings, 2, new OnLoan(2));
        Path file = Files.writeString(
                home.resolve("bookings.jsonl"),
                node.run("table export bookings").assertSucceeded());

        node.run("table import bookings", file.toString()).assertSucceeded();
        node.run("table put bookings 3", "[\"x\",1]").assertFailed(1, "the value must be");
        node.replace("bookings 2", "{}").assertFailed(1, "lacks the fields [cents]");

        assertEquals(Map.of(1, new OnAccount(1), 2, new OnLoan(2)), node.rowsOf(bookings));
    }

    @Test
    void anObjectThatIsDeclaredAsOneKindTakesNoOther() {
        Table<Integer, Shape.Circle> circles = Table.of("circles", Integer.class, Shape.Circle.class);
        node.put(circles, 1, new Shape.Circle(1));
        putOrder(1, "a", 5);

        node.run("table put circles 2", "{\"@type\":\"Dot\",\"radius\":2}").assertFailed(1, "with one of [Circle]");
        node.run("table put circles 2", "{\"radius\":2}").assertSucceeded();
        node.run("table put orders 2", json("b", 5).replace("{", "{\"@type\":\"Dot\","))
                .assertFailed(1, "no field @type");

        assertEquals(new Shape.Circle(2), node.rowsOf(circles).get(2));
    }

    @Test
    void aNewRowNeedsEachField() {
        Table<Integer, Drawing> drawings = Table.of("drawings", Integer.class, Drawing.class);
        node.put(drawings, 1, new Drawing(Shape.Dot.SMALL, new Mailbox("a")));

        node.run("table put drawings 2", "{\"owner\":{}}").assertFailed(1, "lacks the fields [shape, owner.address]");
        node.run("table put drawings 2", "{\"shape\":null,\"owner\":{\"address\":\"b\"}}")
                .assertSucceeded();

        assertEquals(new Drawing(null, new Mailbox("b")), node.rowsOf(drawings).get(2));
    }

    @Test
    void aScanOfTextsHasAPrefixAStartAndALimit() {
        Table<String, String> words = Table.of("words", String.class, Codec.STRING);
        List.of("a", "ba", "bb", "bc", "c").forEach(key -> node.put(words, key, "x"));

        assertEquals(
                new CommandRun(
                        0,
                        "{\"key\":\"bb\",\"text\":\"x\"}\n",
                        "there are more rows; use --after with the last key, or raise --limit\n"),
                node.run("table scan words --prefix b --after ba --limit 1"));
        node.run("table put words d 1").assertFailed(1, "use 'table import'");
    }

    @Test
    void putAndDeleteMaintainTheIndexesAndAreAudited() {
        putOrder(1, "a", 5);
        putOrder(2, "b", 5);
        var audit = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("io.paxos.audit");
        var events = new ListAppender<ILoggingEvent>();
        events.start();
        var level = audit.getLevel();
        audit.setLevel(ch.qos.logback.classic.Level.INFO);
        audit.addAppender(events);
        try {
            assertEquals("OK\n", node.replace("orders 1", json("c", 6)).assertSucceeded());
            node.run("table put orders 3", json("a", 7)).assertSucceeded();
            node.run("table delete orders 2 --if-"
                            + node.run("table get orders 2").err().strip())
                    .assertSucceeded();
            node.run("table delete orders 1 --if-version 999").assertFailed(1, "has another version than 999");
        } finally {
            audit.detachAppender(events);
            audit.setLevel(level);
        }

        assertEquals(
                List.of(Optional.of(7), Optional.empty(), Optional.of(6)),
                node.tables()
                        .read(rows -> Stream.of("a", "b", "c")
                                .map(invoice -> rows.get(BY_INVOICE, invoice).map(ToolOrder::cents))
                                .toList()));
        assertEquals(
                2, node.tables().<Long>read(rows -> rows.scan(BY_STATE).stream().count()));
        assertLinesMatch(
                Stream.of("put orders 1", "put orders 3", "delete orders 2", "delete orders 1")
                        .flatMap(change -> Stream.of(
                                "n1: .*127.0.0.1.* requests an update of tables: " + change,
                                "the update of .* has "
                                        + (change.equals("delete orders 1") ? "had no effect" : "committed")
                                        + " in slot \\d+")),
                events.list.stream().map(ILoggingEvent::getFormattedMessage).filter(text -> text.contains("update")));
    }

    @Test
    void putRefusesAValueThatDoesNotFitAndAnyOtherVersion() {
        putOrder(1, "a", 5);
        putOrder(2, "b", 5);
        String value = json("a", 5);

        Map.of(
                        value.replace("cents", "cent"), "no field cent; it has [invoice, state, cents]",
                        value.replace("OPEN", "open"), "the field state must be one of [OPEN, PAID]",
                        value.replace("5", "\"5\""), "the field cents must be of the type int",
                        value.replace("5", "2147483648"), "the field cents must be of the type int",
                        value.replace("5", "null"), "the field cents must be of the type int, and not null",
                        value.replace(",\"cents\":5", ""), "the value lacks the fields [cents]",
                        value.replace("\"OPEN\"", "OPEN"), "JSON",
                        json("b", 5), "the row 1 of orders and the row 2 of orders would have the same values")
                .forEach((bad, message) -> node.replace("orders 1", bad).assertFailed(1, message));
        node.run("table put orders 1", value).assertFailed(1, "give its version as --if-version");
        node.run("table put orders 1 --if-version 999999", value).assertFailed(1, "has another version than 999999");
        node.run("table put orders 3 --if-version 9", value).assertFailed(1, "omit --if-version to insert it");
        node.run("table delete orders 1").assertFailed(1, "give its version as --if-version");
        assertEquals(
                line(1, "a", 5) + line(2, "b", 5),
                node.run("table export orders").assertSucceeded());
    }

    @Test
    void putKeepsTheTextRuleOfAnIndex() {
        Table<Integer, Mailbox> boxes = Table.of("boxes", Integer.class, Mailbox.class);
        var _ = boxes.unique("address");
        node.put(boxes, 1, new Mailbox("ann@x"));

        node.run("table put boxes 2", "{\"address\":\"Ann@x\"}").assertFailed(1, "holds only texts in lower case");
    }

    @Test
    void aFailedItemIsShownRetriedAndDropped() {
        WorkQueue<String> mails = WorkQueue.of("mails", String.class).attempts(1);
        for (String id : List.of("a", "b")) {
            node.tables().update(rows -> rows.enqueue(mails, id, "to " + id, Instant.EPOCH));
        }
        try (var _ = node.tables().work(mails, 1, _ -> {
            throw new IllegalStateException("no route");
        })) {
            node.await(
                    "two failures",
                    () -> node.tables().read(rows -> rows.failed(mails, 9).size() == 2));
        }

        assertLinesMatch(
                Stream.of("\\{\"id\":\"a\",\"failed\":\"\\S+Z\",\"attempts\":1,\"failure\":\".*no route\","
                        + "\"value\":\"to a\".*"),
                node.run("table queue failed mails --limit 1").assertSucceeded().lines());
        node.run("table queue retry mails a").assertSucceeded();
        node.run("table queue drop mails b").assertSucceeded();
        node.run("table queue drop mails a").assertFailed(1, "the queue mails has no failed item a");
        node.run("table queue failed mail").assertFailed(1, "there is no queue mail; the queues are [mails]");
        assertEquals(
                "QUEUE  DUE  LATER  RUNNING  FAILED\nmails    1      0        0       0\n",
                node.run("table queue list").assertSucceeded());
    }

    @Test
    void aWrongSecretSeesNoRow() throws IOException {
        putOrder(1, "a", 5);
        String wrong = Files.writeString(home.resolve("wrong"), "another-secret-of-a-test")
                .toString();
        String empty = Files.writeString(home.resolve("empty"), "").toString();

        for (String command : List.of("table export orders", "table list", "log tail")) {
            CommandRun run = tool(command + " --server " + node.url(), "--secret-file", wrong);
            run.assertFailed(1, "rows need the admin secret");
            assertEquals("", run.out());
            tool(command + " --server " + node.url(), "--secret-file", empty).assertFailed(2, "use --secret-file");
        }
        assertEquals("HTTP/1.1 401 Unauthorized", statusOf("", 0));
    }

    @Test
    void aLargeBodyNeedsTheSecretAndHasALimit() throws IOException {
        assertEquals("HTTP/1.1 413 Content Too Large", statusOf("", (16 << 10) + 1));
        assertEquals("HTTP/1.1 413 Content Too Large", statusOf(ToolCluster.SECRET, (2 << 20) + 1));
        assertEquals("HTTP/1.1 400 Bad Request", statusOf(ToolCluster.SECRET, 0));
    }

    /** Sends only the head of a request. */
    private String statusOf(String secret, int bodyBytes) throws IOException {
        try (var socket = new Socket(
                InetAddress.getLoopbackAddress(), URI.create(node.url()).getPort())) {
            socket.getOutputStream()
                    .write("POST /tables HTTP/1.1\r\nAuthorization: Bearer %s\r\nContent-Length: %s\r\n\r\n"
                            .formatted(secret, bodyBytes)
                            .getBytes(UTF_8));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
        }
    }

    @Test
    void aNodeWithoutTablesRefusesTheTool() throws IOException {
        try (var other = TestCluster.<StateMachine>of(1, () -> _ -> new byte[0]);
                AdminServer admin = AdminServer.on("127.0.0.1", 0)
                        .server(other.node(1))
                        .secret(ToolCluster.SECRET)
                        .start()) {
            String server = "http://127.0.0.1:" + admin.localAddress().getPort();
            tool("table list --server " + server, "--secret-file", home + "/secret")
                    .assertFailed(1, "this server has no tables");
        }
    }

    @Test
    void aMissingSubcommandOrSourceIsAnInvalidFlag() {
        assertEquals(
                List.of(2, 2, 2),
                Stream.of("log", "table", "table queue")
                        .map(c -> tool(c).exitCode())
                        .toList());
        tool("table list").assertFailed(2, "give either --server for a running cluster, or --from");
        node.run("table list --until-slot 3").assertFailed(2, "a running cluster has only its present");
    }
}
