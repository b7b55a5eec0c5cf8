// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.RespSocket;
import io.paxos.examples.kv.node.InProcessKvNode;
import io.paxos.examples.kv.store.CorruptCommandException;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.KvStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions and connection state on a real node. The conformance test has the cases that Redis can answer. */
public class TransactionTest {

    private static final String ABORTED = "-EXECABORT Transaction discarded because of previous errors.";

    private static InProcessKvNode server;
    private RespSocket client;

    @BeforeAll
    static void start(@TempDir Path home) throws IOException {
        server = InProcessKvNode.single(home);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void connect() throws IOException {
        client = server.connect();
        client.ask("DEL n");
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
    }

    @Test
    void queuedCommandsAreInvisibleAndVanishWithTheirConnection() {
        assertEquals("+OK | +QUEUED | +OK", server.ask("MULTI", "INCR n", "QUIT"));
        assertEquals("+OK | +QUEUED | +QUEUED", client.ask("MULTI", "INCR n", "INCR n"));
        assertEquals("$-1", server.ask("GET n"));
        assertEquals("*2 :1 :2", client.ask("EXEC"));
    }

    @Test
    void transactionBecomesOneCommand() throws CorruptCommandException {
        MultiBlock transaction = new MultiBlock(new ClientOptions(new RedisLogin(null, () -> "test")));
        byte[] name = {'n'};
        transaction.intercept(name, Action.Control.MULTI);
        transaction.intercept(name, new Action.Submit(KvCommand.of(Operation.DEL, name)));
        transaction.intercept(name, new Action.Submit(KvCommand.add(name, 2)));
        KvCommand command = ((Action.Submit) transaction.intercept(name, Action.Control.EXEC)).command();
        assertEquals(
                List.of(Operation.DEL, Operation.ADD),
                command.parts().stream().map(KvCommand::operation).toList());
        assertTrue(KvCommand.mayGrow(command.encode()));
        assertFalse(KvCommand.mayGrow(
                KvCommand.of(Operation.TRANSACTION, command.argument(0)).encode()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ONCE me 1 INCR n",
                "ONCE me 0 INCR n",
                "ONCE me 1 INCRBY n x",
                "ONCE me 1 EXEC",
                "CLIENT REPLY OFF",
                "HELLO 3",
                "CONFIG GET",
                "READONLY",
                "FAILOVER",
                "BGSAVE",
                "RESET",
                "LPUSH list x"
            })
    void commandThatCannotBeQueuedAbortsTheTransaction(String command) {
        client.ask("MULTI", "INCR n");
        assertTrue(client.ask(command).startsWith("-ERR"));
        assertEquals("+QUEUED | " + ABORTED + " | $-1", client.ask("INCR n", "EXEC", "GET n"));
    }

    @Test
    void requestThatTheDecoderRefusesAbortsTheTransaction() {
        client.ask("MULTI", "INCR n");
        client.send("*150001\r\n$3\r\nDEL" + "\r\n$1\r\nk".repeat(150_000));
        assertTrue(client.reply().startsWith("-ERR too many arguments"));
        assertEquals("+QUEUED | " + ABORTED + " | $-1", client.ask("INCR n", "EXEC", "GET n"));
    }

    @Test
    void execThatTheDecoderRefusesEndsTheTransaction() {
        client.ask("MULTI", "INCR n");
        client.send("*150001\r\n$4\r\nEXEC" + "\r\n$1\r\nk".repeat(150_000));
        assertTrue(client.reply().startsWith("-EXECABORT Transaction discarded because of: too many arguments"));
        assertEquals(":1", client.ask("INCR n"));
    }

    @Test
    void transactionLargerThanALogEntryIsAborted() {
        String large = "SET n " + "x".repeat(60_000);
        client.ask("MULTI");
        assertEquals(Collections.nCopies(17, "+QUEUED"), client.pipeline(Collections.nCopies(17, large)));
        assertTrue(client.ask(large).startsWith("-ERR transaction is too large"));
        assertEquals(ABORTED + " | $-1", client.ask("EXEC", "GET n"));
    }

    @Test
    void writesRunAlthoughTheRepliesAreTooLarge() {
        client.ask("SET large " + "x".repeat(60_000), "MULTI");
        client.pipeline(Collections.nCopies(200, "GET large"));
        String reply = client.ask("INCR n", "EXEC");
        assertTrue(reply.endsWith("-APPLIED reply omitted: EXEC returns at most 4 MiB :1"));
        assertTrue(reply.length() < KvStore.REPLY_BYTES_MAX);
    }

    @Test
    void loggedTransactionWithTooManyListingsHasNoEffect() {
        List<String> listings = Collections.nCopies(KvStore.LISTINGS_MAX, "KEYS absent*");
        client.ask("MULTI", "INCR n", "SCAN 0");
        client.pipeline(listings);
        assertTrue(client.ask("EXEC").startsWith("-EXECABORT a transaction that writes or watches"));
        client.ask("MULTI", "INCR n");
        client.pipeline(listings);
        assertTrue(client.ask("EXEC").startsWith("*17 :1 "));
        client.ask("MULTI", "SCAN 0");
        client.pipeline(listings);
        assertTrue(client.ask("EXEC").startsWith("*17 "), "a read may have more listings");
    }

    @Test
    void transactionWithARejectedCommandSubmitsNothing() {
        MultiBlock transaction = new MultiBlock(new ClientOptions(new RedisLogin(null, () -> "test")));
        byte[] name = {'n'};
        for (Action action : List.of(
                Action.Control.MULTI,
                new Action.Submit(KvCommand.add(name, 1)),
                new Action.Reject("ERR unknown command"),
                Action.Control.EXEC)) {
            assertFalse(transaction.intercept(name, action) instanceof Action.Submit, "a command reached the log");
        }
    }

    @Test
    void watchNoticesAChangeThatWasUndone() {
        client.ask("WATCH n");
        assertEquals("+OK | :1 | +OK", server.ask("SET n 5", "DEL n", "WATCH n"));
        assertEquals("+OK | +QUEUED | *-1 | $-1", client.ask("MULTI", "INCR n", "EXEC", "GET n"));
    }

    @Test
    void transactionDoesNotRunAfterARefusedWatch() {
        client.send("*2\r\n$5\r\nWATCH\r\n$70000\r\n" + "k".repeat(70_000));
        assertTrue(client.reply().startsWith("-ERR key is too large"));
        assertEquals("+OK | +QUEUED | " + ABORTED, client.ask("MULTI", "INCR n", "EXEC"));
        client.send("*150001\r\n$5\r\nwatch" + "\r\n$1\r\nk".repeat(150_000));
        assertTrue(client.reply().startsWith("-ERR too many arguments"));
        assertEquals("+OK | +QUEUED | " + ABORTED, client.ask("MULTI", "INCR n", "EXEC"));
    }

    @Test
    void clientReplySuppressesRepliesButNotCommands() {
        client.send("CLIENT REPLY OFF\r\nMULTI\r\nINCR n\r\nEXEC\r\nNONSENSE");
        assertEquals("+OK | :2", client.ask("CLIENT REPLY ON", "INCR n"));
        client.send("CLIENT REPLY SKIP\r\nINCR n");
        assertEquals(":4", client.ask("INCR n"));
    }

    @Test
    void eachReplyOfAPipelineUsesTheProtocolOfItsRequest() {
        List<String> replies = client.pipeline(List.of("GET n", "HELLO 3", "GET n", "HELLO 2", "GET n"));
        assertEquals(List.of("$-1", "_", "$-1"), List.of(replies.get(0), replies.get(2), replies.get(4)));
    }

    @Test
    void resp3AppliesToStoredRepliesAndLeavesValuesAlone() {
        assertEquals("$-1", client.ask("ONCE stored 1 GETSET n \"$-1\\r\\n\""));
        client.ask("HELLO 3");
        assertEquals("_ | *2 $5 $-1  _", client.ask("ONCE stored 1 GETSET n x", "MGET n absent"));
        assertEquals("%1 $9 databases $1 1 | =8 txt:info", client.ask("CONFIG GET databases", "INFO"));
    }

    @Test
    void nameAndIdBelongToTheConnection() {
        client.ask("HELLO 2 SETNAME first");
        assertEquals("$5 first", client.ask("CLIENT GETNAME"));
        assertEquals("$-1", server.ask("CLIENT GETNAME"));
        assertNotEquals(client.ask("CLIENT ID"), server.ask("CLIENT ID"));
    }
}
