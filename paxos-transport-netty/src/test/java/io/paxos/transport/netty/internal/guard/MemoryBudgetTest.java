// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.guard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An idle client keeps twice the limit, so no grant fits. The test runs the periodic checks. */
class MemoryBudgetTest {
    private static final int LIMIT = 1 << 20;
    private static final int LARGE_BYTES = 100_000;

    private final MemoryBudget budget = new MemoryBudget(LIMIT);
    private final List<Client> clients = new ArrayList<>();

    @BeforeEach
    void fillTheBudget() {
        connect(2 * LIMIT, 2 * LIMIT).account.update();
    }

    @AfterEach
    void closedClientsHoldNothing() {
        clients.forEach(client -> client.channel.finishAndReleaseAll());
        assertEquals(0, budget.bytes());
    }

    @Test
    void waiterIsServedAlthoughIdleClientsKeepTheMemory() {
        Client waiter = connect(LARGE_BYTES, 0);
        waiter.resume();

        check(2 * MemoryBudget.STALL_CHECKS);
        assertFalse(waiter.wasServed);
        check(1);

        assertTrue(waiter.wasServed);
        assertEquals(0, budget.closedClients());
    }

    @Test
    void slowSenderLosesItsGrantWhileOthersWait() {
        Client slow = connect(LARGE_BYTES, 0);
        slow.isSending = true;
        slow.resume();
        connect(LARGE_BYTES, 0).resume();

        check(MemoryBudget.GRANT_CHECKS_MAX);
        assertTrue(slow.wasServed && slow.channel.isOpen());
        check(3 * MemoryBudget.STALL_CHECKS);

        assertFalse(slow.channel.isOpen());
        assertEquals(1, budget.closedClients());
    }

    private Client connect(long heldBytes, long keptBytes) {
        Client client = new Client(heldBytes, keptBytes);
        clients.add(client);
        return client;
    }

    private void check(int times) {
        for (int i = 0; i < times; i++) {
            budget.check();
            for (Client client : clients) {
                client.channel.runPendingTasks();
                if (client.isSending && client.channel.isOpen()) {
                    client.channel.writeInbound(Unpooled.wrappedBuffer(new byte[8 << 10]));
                }
            }
        }
    }

    /** A connection that always has work to do. */
    private final class Client implements MemoryAccount.Connection {
        private final EmbeddedChannel channel = new EmbeddedChannel();
        private final long heldBytes;
        private final long keptBytes;
        private final MemoryAccount account;
        private boolean isSending;
        private boolean wasServed;

        Client(long heldBytes, long keptBytes) {
            this.heldBytes = heldBytes;
            this.keptBytes = keptBytes;
            this.account = budget.open(channel, this, LIMIT);
        }

        @Override
        public ByteBuf input() {
            return Unpooled.EMPTY_BUFFER;
        }

        @Override
        public long heldBytes() {
            return heldBytes;
        }

        @Override
        public long keptBytes() {
            return keptBytes;
        }

        @Override
        public boolean hasUnfinishedRequest() {
            return isSending;
        }

        @Override
        public boolean isBusy() {
            return false;
        }

        @Override
        public void resume() {
            wasServed |= account.mayProcess();
            account.update();
        }
    }
}
