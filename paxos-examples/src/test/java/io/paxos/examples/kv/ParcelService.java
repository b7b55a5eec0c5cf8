// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import io.paxos.PaxosNode;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.transport.netty.NettyTransport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.Month;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiFunction;

/**
 * A node with a table whose JSON differs between 0.6.0 and later versions. It uses only the API of 0.6.0.
 *
 * <p>The arguments are the node, its directory and the peers. Each line of the input raises a count, and may give a
 * secret. The answer is a line that begins with {@link #ANSWER}. The end of the input closes the node.
 */
final class ParcelService {
    static final String ANSWER = "answer: ";

    enum Status {
        IN_TRANSIT;

        @Override
        public String toString() {
            return "On its way";
        }
    }

    record Parcel(
            int count,
            Status status,
            Month month,
            @JsonFormat(pattern = "dd.MM.yyyy") LocalDate day,
            @JsonIgnore String secret) {}

    private static final Table<String, Parcel> PARCELS = Table.of("parcels", String.class, Parcel.class);
    private static final Parcel FIRST = new Parcel(0, Status.IN_TRANSIT, Month.MARCH, LocalDate.of(2027, 3, 1), null);

    private static final ParcelLoad LOAD = new ParcelLoad();

    private ParcelService() {}

    public static void main(String[] args) throws IOException {
        serve(args, ParcelService::answer);
    }

    static void serve(String[] args, BiFunction<Tables, String, String> answers) throws IOException {
        var machine = new TableMachine();
        try (PaxosNode node = PaxosNode.builder()
                .cluster("parcels")
                .node(args[0])
                .voters("n1", "n2", "n3")
                .directory(Path.of(args[1]))
                .autoJoin(true)
                .transport(NettyTransport.builder().peers(args[2]).build())
                .stateMachine(machine)
                .start()) {
            var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                node.awaitReady(Duration.ofMinutes(1));
                System.out.println(ANSWER + answers.apply(machine.tables().withTimeout(Duration.ofMinutes(1)), line));
            }
        }
    }

    /**
     * The line "audit" goes to the {@link ParcelLoad}. A line that begins with "request" is the id of a request, whose
     * first run draws the answer.
     */
    static String answer(Tables tables, String line) {
        if (line.equals("audit")) {
            return LOAD.audit(tables);
        }
        return line.startsWith("request")
                ? tables.updateOnce(
                        line, "", String.class, rows -> UUID.randomUUID().toString())
                : raise(tables, line);
    }

    private static String raise(Tables tables, String secret) {
        try {
            tables.update(rows -> {
                Parcel old = rows.get(PARCELS, "p").orElse(FIRST);
                return rows.put(
                        PARCELS,
                        "p",
                        new Parcel(
                                old.count + 1, old.status, old.month, old.day, secret.isEmpty() ? old.secret : secret));
            });
            return tables.read(rows -> rows.get(PARCELS, "p")).orElseThrow().toString();
        } catch (RuntimeException refused) {
            return Objects.toString(refused.getMessage());
        }
    }
}
