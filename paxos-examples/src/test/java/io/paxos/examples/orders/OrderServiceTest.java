// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.orders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.paxos.examples.orders.OrderService.Order;
import io.paxos.examples.orders.OrderService.Receipt;
import io.paxos.examples.orders.OrderService.Status;
import io.paxos.tables.Page;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.testing.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OrderServiceTest {
    record FormerOrder(UUID customer, String item, Status status, long created, String note) {}

    private final TestCluster<TableMachine> cluster = TestCluster.builder(TableMachine::new)
            .configure(builder -> builder.submitTimeout(Duration.ofMinutes(1)))
            .start();

    private final Map<UUID, OrderService.Mail> mailsByKey = new ConcurrentHashMap<>();

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Tables tablesOn(int node) {
        return cluster.machine(cluster.node(node)).tables();
    }

    private OrderService startOn(int node) {
        return OrderService.start(tablesOn(node), (mail, key) -> mailsByKey.put(key, mail));
    }

    @Test
    void aRepeatedRequestTakesOneItemAndSendsOneMail() {
        OrderService first = startOn(1);
        OrderService second = startOn(2);
        UUID ann = first.register("Ann", "Ann@example.org");
        first.restock("lamp", 1);

        Receipt receipt = first.place("a", ann, "lamp", "");

        assertEquals(ann, second.register("Ann", "ann@example.org"));
        assertEquals(receipt, second.place("a", ann, "lamp", ""));
        assertNull(second.place("b", ann, "lamp", "").order());
        cluster.await("the mail is sent", () -> !mailsByKey.isEmpty());
        assertEquals(
                List.of(new OrderService.Mail("ann@example.org", "We have reserved your lamp")),
                List.copyOf(mailsByKey.values()));
    }

    @Test
    void unpaidOrdersExpireAndReturnTheirItems() {
        OrderService service = startOn(1);
        UUID ann = service.register("Ann", "ann@example.org");
        service.restock("lamp", 25);
        List<UUID> orders = IntStream.range(0, 25)
                .mapToObj(number -> service.place("r" + number, ann, "lamp", "").order())
                .toList();
        service.pay(orders.getFirst());

        service.expireUnpaid(Instant.now().plus(Duration.ofDays(6)));
        assertEquals(0, service.restock("lamp", 0));
        service.expireUnpaid(Instant.now().plus(Duration.ofDays(8)));

        assertEquals(24, service.restock("lamp", 0));
        assertEquals(Optional.empty(), service.pay(orders.getLast()));
        Page<Order> older = service.ordersOf(ann, service.ordersOf(ann, null).next());
        assertEquals(5, older.items().size());
        assertEquals(Status.PAID, older.items().getLast().status());
    }

    @Test
    void oneStartTakesOverTheRowsOfTheEarlierBuild() {
        UUID ann = UUID.randomUUID();
        tablesOn(1).update(rows -> {
            rows.put(Table.of("stock", String.class, Integer.class), "lamp", 3);
            return rows.put(
                    Table.of("orders", UUID.class, FormerOrder.class),
                    UUID.randomUUID(),
                    new FormerOrder(ann, "lamp", Status.PAID, 1_000, "a gift"));
        });

        OrderService service = startOn(2);

        assertEquals(3, service.restock("lamp", 0));
        assertEquals(
                List.of(new Order(ann, "lamp", Status.PAID, Instant.ofEpochSecond(1), "a gift")),
                service.ordersOf(ann, null).items());
    }
}
