// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.orders;

import io.paxos.tables.Index;
import io.paxos.tables.Page;
import io.paxos.tables.Rows;
import io.paxos.tables.Table;
import io.paxos.tables.Tables;
import io.paxos.tables.WorkQueue;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Takes orders, confirms them by mail, and lets unpaid ones expire. Thread-safe.
 *
 * <p>An earlier build had the table {@code stock}, and orders with a {@code note} and a time in milliseconds.
 */
public final class OrderService {
    /** The stages of an order. */
    public enum Status {
        NEW,
        PAID,
        EXPIRED
    }

    /** A customer. No two have the same address. */
    public record Customer(String name, String email) {}

    /** An order of one item. */
    public record Order(UUID customer, String item, Status status, Instant created, String comment) {
        Order with(Status next) {
            return new Order(customer, item, next, created, comment);
        }
    }

    /** The result of {@link #place}. It has no id if the item is sold out. */
    public record Receipt(@Nullable UUID order) {}

    /** A message to a customer. */
    public record Mail(String to, String text) {}

    /** Sends mails. After a crash, it can get a mail again, with the same key. */
    @FunctionalInterface
    public interface Mailer {
        void send(Mail mail, UUID idempotencyKey) throws Exception;
    }

    private static final Duration PAYMENT_TIME = Duration.ofDays(7);
    private static final int PAGE_ROWS = 20;

    private static final Table<UUID, Customer> CUSTOMERS = Table.of("customers", UUID.class, Customer.class);
    private static final Table<String, Integer> INVENTORY = Table.of("inventory", String.class, Integer.class);
    private static final Table<UUID, Order> ORDERS = Table.of("orders", UUID.class, Order.class)
            .renamed("note", "comment")
            .converting("created", Long.class, Instant::ofEpochMilli);

    private static final Index<UUID, Customer> BY_EMAIL = CUSTOMERS.unique("email");
    private static final Index<UUID, Order> BY_CUSTOMER = ORDERS.index("customer", "created");
    private static final Index<UUID, Order> BY_STATUS = ORDERS.index("status", "created");

    private static final WorkQueue<Mail> MAILS = WorkQueue.of("mails", Mail.class);
    private static final WorkQueue<Instant> NIGHTS = WorkQueue.repeating(
            "nights", after -> after.truncatedTo(ChronoUnit.DAYS).plus(Duration.ofDays(1)));

    private final Tables tables;

    private OrderService(Tables tables) {
        this.tables = tables;
    }

    /** Brings the tables up to date, and starts this node's workers. They end with the node. */
    public static OrderService start(Tables tables, Mailer mailer) {
        var service = new OrderService(tables);
        tables.rename("stock", "inventory");
        tables.migrate("created-as-instant", ORDERS);
        tables.work(MAILS, 4, item -> mailer.send(item.value(), item.idempotencyKey()));
        tables.work(NIGHTS, 1, night -> service.expireUnpaid(night.value()));
        return service;
    }

    /** Returns the id of the customer with this address, who is added if necessary. */
    public UUID register(String name, String email) {
        String address = email.toLowerCase(Locale.ROOT);
        return tables.update(rows -> rows.scan(BY_EMAIL)
                .prefix(address)
                .first()
                .map(Map.Entry::getKey)
                .orElseGet(() -> {
                    UUID id = UUID.randomUUID();
                    rows.put(CUSTOMERS, id, new Customer(name, address));
                    return id;
                }));
    }

    /** Adds items to the inventory, and returns their new number. */
    public int restock(String item, int count) {
        return tables.update(rows -> addStock(rows, item, count));
    }

    private static int addStock(Rows rows, String item, int count) {
        return rows.put(INVENTORY, item, rows.get(INVENTORY, item).orElse(0) + count);
    }

    /** Orders an item. A retry with the same request id gets the first receipt, on any node. */
    public Receipt place(String requestId, UUID customerId, String item, String comment) {
        return tables.updateOnce(requestId, customerId + " " + item, Receipt.class, rows -> {
            Customer customer = rows.get(CUSTOMERS, customerId).orElseThrow();
            if (rows.get(INVENTORY, item).orElse(0) == 0) {
                return new Receipt(null);
            }
            addStock(rows, item, -1);
            UUID id = UUID.randomUUID();
            rows.put(ORDERS, id, new Order(customerId, item, Status.NEW, Instant.now(), comment));
            rows.enqueue(MAILS, new Mail(customer.email(), "We have reserved your " + item));
            return new Receipt(id);
        });
    }

    /** Returns the paid order, or empty if it is unknown or has expired. */
    public Optional<Order> pay(UUID id) {
        return tables.update(rows -> rows.get(ORDERS, id)
                .filter(order -> order.status() != Status.EXPIRED)
                .map(order -> rows.put(ORDERS, id, order.with(Status.PAID))));
    }

    /** Returns a customer's orders, newest first. The cursor is null for the first page. */
    public Page<Order> ordersOf(UUID customer, @Nullable String cursor) {
        return tables.read(
                rows -> rows.scan(BY_CUSTOMER).prefix(customer).descending().page(cursor, PAGE_ROWS));
    }

    /** Ends the orders that are overdue at this time, and returns their items to the inventory. */
    void expireUnpaid(Instant now) {
        boolean hasMore = true;
        while (hasMore) {
            hasMore = tables.update(rows -> expirePage(rows, now.minus(PAYMENT_TIME)));
        }
    }

    private static boolean expirePage(Rows rows, Instant limit) {
        List<UUID> overdue = rows.scan(BY_STATUS)
                .prefix(Status.NEW)
                .before(limit)
                .limit(PAGE_ROWS)
                .keys();
        for (UUID id : overdue) {
            Order order = rows.get(ORDERS, id).orElseThrow();
            rows.put(ORDERS, id, order.with(Status.EXPIRED));
            addStock(rows, order.item(), 1);
        }
        return overdue.size() == PAGE_ROWS;
    }
}
