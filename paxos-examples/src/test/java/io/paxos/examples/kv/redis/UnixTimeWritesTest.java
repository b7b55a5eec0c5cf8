// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import static io.paxos.examples.kv.ParsedCommands.parse;
import static io.paxos.examples.kv.ParsedCommands.transaction;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.ReadLevel;
import io.paxos.examples.kv.StubKvLog;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.examples.kv.node.OnceCommand;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A wait before the log does not move a deadline. The test controls the clock, and when the log has a leader. */
class UnixTimeWritesTest {

    private final CompletableFuture<byte[]> leader = new CompletableFuture<>();
    private final List<KvCommand> logged = new ArrayList<>();
    private long nowMillis = 10_000;
    private boolean isClockConfirmed = true;
    private final UnixTimeWrites writes = new UnixTimeWrites(new WaitingLog());

    @Test
    void electionDoesNotMoveDeadlinesAndKeepsTheOrderOfWrites() {
        submit(parse("SET before v EX 5"));
        submit(parse("SET k v NX PXAT 15000"));
        submit(parse("DEL k"));
        submit(transaction(Operation.TRANSACTION, List.of("GETEX k EXAT 20", "EXPIRE k 3", "EXPIREAT k 11 GT")));
        var once = writes.submitOnce(new OnceCommand("default", "me", 1, parse("PEXPIREAT k 12500")), Runnable::run);
        assertLogged(parse("SET before v EX 5"));
        nowMillis = 12_000;
        leader.complete(RespReply.integer(0));
        submit(parse("DEL after"));
        assertLogged(
                parse("SET before v EX 5"),
                parse("SET k v NX PX 3000"),
                parse("DEL k"),
                transaction(Operation.TRANSACTION, List.of("GETEX k EX 8", "EXPIRE k 3", "EXPIRE k -1 GT")),
                parse("PEXPIRE k 500"),
                parse("DEL after"));
        assertEquals("+OK\r\n", OptionParser.text(once.join()));
    }

    @Test
    void earliestUnixTimeDoesNotOverflowIntoTheFuture() {
        leader.complete(RespReply.integer(0));
        submit(parse("PEXPIREAT k " + Long.MIN_VALUE));
        assertLogged(parse("PEXPIRE k -10000"));
    }

    @Test
    void heldWritesHaveNoEffectIfTheLogIsUnavailable() {
        var plain = writes.submit(parse("EXPIREAT k 15"), Runnable::run);
        var once = writes.submitOnce(new OnceCommand("default", "me", 1, parse("INCR n")), Runnable::run);
        leader.complete(LogErrors.LOADING);
        assertTrue(OptionParser.text(plain.join()).startsWith("-LOADING"));
        assertTrue(OptionParser.text(once.join()).startsWith("-UNKNOWN"));
        assertLogged();
    }

    @Test
    void removedNodeDoesNotDenyThatAnEarlierAttemptTookEffect() {
        var once = writes.submitOnce(new OnceCommand("default", "me", 1, parse("EXPIREAT k 15")), Runnable::run);
        leader.complete(LogErrors.REMOVED);
        assertTrue(OptionParser.text(once.join()).startsWith("-UNKNOWN"));
        assertLogged();
    }

    @Test
    void unixTimeIsRefusedWhileNoMajorityConfirmsTheClock() {
        isClockConfirmed = false;
        leader.complete(RespReply.integer(0));
        var refused = writes.submit(parse("SET k v EXAT 15"), Runnable::run);
        assertTrue(OptionParser.text(refused.join()).startsWith("-TRYAGAIN not applied: no majority"));
        assertLogged();
    }

    private void submit(KvCommand command) {
        var _ = writes.submit(command, Runnable::run);
    }

    private void assertLogged(KvCommand... expected) {
        assertEquals(encode(Stream.of(expected)), encode(logged.stream()));
    }

    private static List<String> encode(Stream<KvCommand> commands) {
        return commands.map(command -> HexFormat.of().formatHex(command.encode()))
                .toList();
    }

    private final class WaitingLog extends StubKvLog {

        @Override
        public CompletableFuture<byte[]> submit(KvCommand command) {
            logged.add(command);
            return CompletableFuture.completedFuture(RespReply.status("OK"));
        }

        @Override
        public Optional<Instant> timeOfDay() {
            return isClockConfirmed ? Optional.of(Instant.ofEpochMilli(nowMillis)) : Optional.empty();
        }

        @Override
        public CompletableFuture<byte[]> read(KvCommand command, ReadLevel level, ReadGate gate) {
            assertEquals(ReadLevel.LINEARIZABLE, level);
            return leader;
        }

        @Override
        public CompletableFuture<byte[]> submitOnce(OnceCommand command) {
            return submit(command.command());
        }
    }
}
