// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.examples.kv.CommandRun;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.admin.AdminServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** One node with tables and an admin port, and the tool that reaches it. It redirects standard output. */
public final class ToolCluster implements AutoCloseable {
    public static final String SECRET = "the-secret-of-this-test";

    private final TestCluster<TableMachine> cluster = TestCluster.of(1, TableMachine::new);
    private final AdminServer admin = AdminServer.on("127.0.0.1", 0)
            .server(cluster.node(1))
            .secret(SECRET)
            .start();
    private final Path home;

    public ToolCluster(Path home) throws IOException {
        this.home = home;
        Files.writeString(home.resolve("secret"), SECRET);
    }

    public Tables tables() {
        return cluster.machine(cluster.node(1)).tables().withTimeout(Duration.ofMinutes(1));
    }

    public Path directory() {
        return cluster.directory(1);
    }

    public String url() {
        return "http://127.0.0.1:" + admin.localAddress().getPort();
    }

    void stop() {
        cluster.stop(cluster.node(1));
    }

    void await(String description, BooleanSupplier condition) {
        cluster.await(description, condition);
    }

    <K, V> void put(Table<K, V> table, K key, V value) {
        tables().update(rows -> rows.put(table, key, value));
    }

    <K, V> Map<K, V> rowsOf(Table<K, V> table) {
        Map<K, V> all = new LinkedHashMap<>();
        tables().read(rows -> {
            rows.scan(table).forEach(row -> all.put(row.getKey(), row.getValue()));
            return all;
        });
        return all;
    }

    /** Runs a command against this node. */
    CommandRun run(String words, String... more) {
        return tool(
                words + " --server " + url(),
                Stream.concat(Stream.of("--secret-file", home + "/secret"), Stream.of(more))
                        .toArray(String[]::new));
    }

    CommandRun importText(String table, String lines) throws IOException {
        return importBytes(table, lines.getBytes(UTF_8));
    }

    CommandRun importBytes(String table, byte[] bytes) throws IOException {
        return run(
                "table import " + table,
                Files.write(home.resolve("import.jsonl"), bytes).toString());
    }

    /** Replaces a row in its present version. */
    CommandRun replace(String tableAndKey, String value) {
        return run(
                "table put " + tableAndKey + " --if-"
                        + run("table get " + tableAndKey).err().strip(),
                value);
    }

    /** Runs a command. Its output includes the rows, which go to {@link System#out}. */
    static CommandRun tool(String words, String... more) {
        PrintStream original = System.out;
        var rows = new ByteArrayOutputStream();
        Thread caller = Thread.currentThread();
        System.setOut(new PrintStream(original, false, StandardCharsets.US_ASCII) {
            // The log lines of the node's threads are no output of the command.
            @Override
            public void write(byte[] bytes, int offset, int length) {
                if (caller.equals(Thread.currentThread())) {
                    rows.write(bytes, offset, length);
                } else {
                    original.write(bytes, offset, length);
                }
            }
        });
        try {
            CommandRun run = CommandRun.of(Stream.concat(Stream.of(words.split(" ", -1)), Stream.of(more))
                    .toArray(String[]::new));
            return new CommandRun(run.exitCode(), rows.toString(UTF_8) + run.out(), run.err());
        } finally {
            System.setOut(original);
        }
    }

    @Override
    public void close() {
        admin.close();
        cluster.close();
    }
}
