// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.netty.channel.embedded.EmbeddedChannel;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.redis.EmbeddedKv;
import io.paxos.examples.kv.redis.ReadRun;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/** A pipeline of SETs of 256 bytes, and a server connection over a store without replication. */
final class SetBurst {

    /** The number of commands in a burst. */
    static final int COMMANDS = 16;

    private SetBurst() {}

    /** Returns the bytes that the client sends. */
    static byte[] requests() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < COMMANDS; i++) {
            text.append("*3\r\n$3\r\nSET\r\n$16\r\nkey:0000000000")
                    .append(10 + i)
                    .append("\r\n$256\r\n");
            text.append("x".repeat(256)).append("\r\n");
        }
        return text.toString().getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns a GET for each key of the burst. */
    static byte[] reads() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < COMMANDS; i++) {
            text.append("*2\r\n$3\r\nGET\r\n$16\r\nkey:0000000000" + (10 + i) + "\r\n");
        }
        return text.toString().getBytes(StandardCharsets.US_ASCII);
    }

    static EmbeddedChannel server() {
        return EmbeddedKv.connect(new NoLog());
    }

    /** Applies each command at once, on the caller's thread. */
    private static final class NoLog extends StubKvLog {

        private final KvStateMachine machine = new KvStateMachine();

        @Override
        public boolean takesRuns() {
            return true;
        }

        @Override
        public CompletableFuture<byte[]> read(KvCommand command, ReadLevel level, ReadGate gate) {
            return CompletableFuture.completedFuture(
                    ((ReadRun) gate).readAll(each -> machine.readWithoutCopy(each, 0)));
        }

        @Override
        public CompletableFuture<byte[]> submit(KvCommand command) {
            Entry entry = new Entry(new Position(1, 0), 0, SessionId.NONE, command.encode());
            return CompletableFuture.completedFuture(machine.apply(entry));
        }
    }
}
