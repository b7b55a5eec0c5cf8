// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import io.paxos.tables.Index;
import io.paxos.tables.Table;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** Gives each test a node, and a table of orders with two indexes. */
@Timeout(300)
abstract class ToolTestBase {
    enum OrderState {
        OPEN,
        PAID
    }

    record ToolOrder(String invoice, OrderState state, int cents) {}

    static final Table<Long, ToolOrder> ORDERS = Table.of("orders", Long.class, ToolOrder.class);
    static final Index<Long, ToolOrder> BY_INVOICE = ORDERS.unique("invoice");
    static final Index<Long, ToolOrder> BY_STATE = ORDERS.index("state");

    final Path home;
    final ToolCluster node;

    ToolTestBase(Path home) throws IOException {
        this.home = home;
        this.node = new ToolCluster(home);
    }

    @AfterEach
    final void stop() {
        node.close();
    }

    final void putOrder(long id, String invoice, int cents) {
        node.put(ORDERS, id, new ToolOrder(invoice, OrderState.OPEN, cents));
    }

    static String json(String invoice, int cents) {
        return "{\"invoice\":\"%s\",\"state\":\"OPEN\",\"cents\":%s}".formatted(invoice, cents);
    }

    static String line(long id, String invoice, int cents) {
        return "{\"key\":%s,\"value\":%s}\n".formatted(id, json(invoice, cents));
    }
}
