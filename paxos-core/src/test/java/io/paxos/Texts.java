// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;

import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.rocksdb.RocksStateMachine;
import io.paxos.rocksdb.RocksTable;
import io.paxos.sqlite.SqliteDataException;
import io.paxos.sqlite.SqliteStateMachine;
import io.paxos.transport.InProcessNetwork;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** State machines that append each command and its position to a text. An empty command only returns the text. */
enum Texts {
    MEMORY,
    SQLITE,
    ROCKSDB;

    static final NodeId N1 = new NodeId(1);

    private static final Codecs<String, String, String, String> CODECS =
            Codecs.of(Codec.STRING, Codec.STRING).withQueries(Codec.STRING, Codec.STRING);

    StateMachine create() {
        return switch (this) {
            case MEMORY -> new InMemory();
            case SQLITE -> new InSqlite();
            case ROCKSDB -> new InRocks();
        };
    }

    /** Returns the text after the command. */
    static String write(PaxosNode node, String command) {
        return Codec.STRING.decode(node.submitAndWait(Codec.STRING.encode(command), TIMEOUT));
    }

    /** Returns the slot of the last command in a text. */
    static long lastSlotIn(String text) {
        return Long.parseLong(text.substring(text.lastIndexOf('@') + 1).strip());
    }

    /** Restores the state into a new directory in the parent, and returns its text. */
    String restore(PastState state, Path parent) throws IOException {
        Path directory = Files.createTempDirectory(parent, "restored");
        Backup.restore(state, directory, new ClusterId("restored"), N1);
        try (PaxosNode node = start(directory, "restored", create())) {
            return write(node, "");
        }
    }

    static PaxosNode start(Path directory, String cluster, StateMachine machine) {
        PaxosNode node = PaxosNode.builder()
                .cluster(cluster)
                .node(N1)
                .voters(N1)
                .directory(directory)
                .transport(new InProcessNetwork().transport(N1))
                .stateMachine(machine)
                .start();
        node.awaitReady(TIMEOUT);
        return node;
    }

    private static String append(String text, String command, Entry entry) {
        if (command.equals("bad")) {
            throw new ArithmeticException("/ by zero");
        }
        return command.isEmpty()
                ? text
                : text + command + "@" + entry.position().slot() + " ";
    }

    private static final class InMemory implements StateMachine {
        private String text = "";

        @Override
        public byte[] apply(Entry entry) {
            text = append(text, Codec.STRING.decode(entry.command()), entry);
            return Codec.STRING.encode(text);
        }

        @Override
        public Snapshot snapshot() {
            String saved = text;
            return out -> out.writeUTF(saved);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            text = in.readUTF();
        }
    }

    private static final class InSqlite extends SqliteStateMachine<String, String, String, String> {
        InSqlite() {
            super(CODECS, "CREATE TABLE texts (id INTEGER PRIMARY KEY, body TEXT NOT NULL) STRICT");
        }

        @Override
        protected String transact(String command, Entry entry) {
            String before = rows("SELECT body FROM texts").stream()
                    .map(row -> row.text("body"))
                    .findFirst()
                    .orElse("");
            String text = append(before, command, entry);
            update("INSERT OR REPLACE INTO texts VALUES (1, ?)", text);
            return text;
        }

        @Override
        protected String onDataError(String command, SqliteDataException error) {
            return error.toString();
        }
    }

    private static final class InRocks extends RocksStateMachine<String, String, String, String> {
        private final RocksTable<String, String> texts = table("texts", Codec.STRING, Codec.STRING);

        InRocks() {
            super(CODECS);
        }

        @Override
        protected String transact(String command, Entry entry) {
            String text = append(texts.get("").orElse(""), command, entry);
            texts.put("", text);
            return text;
        }
    }
}
