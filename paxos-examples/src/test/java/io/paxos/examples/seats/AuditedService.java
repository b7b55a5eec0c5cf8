// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.PaxosException;
import io.paxos.PaxosNode;
import io.paxos.consumer.ConsumerPosition;
import io.paxos.consumer.LogConsumer;
import io.paxos.consumer.PageStore;
import io.paxos.model.Entry;
import io.paxos.tables.Rows;
import io.paxos.tables.Table;
import io.paxos.tables.TableException;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.transport.netty.NettyTransport;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * A process for {@link TableProcessesIT}. It sells seats and transfers money without a pause, and prints each audit.
 * Version 2 adds a field to the accounts. A line on the standard input ends the load, and a second one asks for a
 * report.
 */
final class AuditedService {
    static final int ACCOUNTS = 200;

    record OldAccount(long cents) {}

    /** All visits add up to the row in {@link #VISITS}, unless old code has lost the field. */
    record Account(long cents, long visits) {}

    private static final Table<Integer, OldAccount> OLD = Table.of("accounts", Integer.class, OldAccount.class);
    private static final Table<Integer, Account> NEW = Table.of("accounts", Integer.class, Account.class);
    private static final Table<String, Long> VISITS = Table.of("visits", String.class, Long.class);

    private final PaxosNode node;
    private final Tables tables;
    private final Seats seats;
    private volatile boolean isLoading = true;

    private AuditedService(PaxosNode node, Tables tables) {
        this.node = node;
        this.tables = tables;
        this.seats = new Seats(tables, Duration.ofMillis(300));
    }

    /** Takes the id, the directory, the peers and the version. */
    public static void main(String[] arguments) throws Exception {
        var machine = new TableMachine();
        PaxosNode node = PaxosNode.builder()
                .cluster("seats")
                .node(arguments[0])
                .voters("n1", "n2", "n3")
                .directory(Path.of(arguments[1]))
                .formatIfEmpty(true)
                .logRetainedBytes(1L << 30)
                .transport(NettyTransport.builder().peers(arguments[2]).build())
                .stateMachine(machine)
                .start();
        var service = new AuditedService(node, machine.tables());
        service.seats.startExpiring();
        service.repeat(arguments[3].equals("1") ? service::transferOld : service::transferNew);
        service.repeat(service::sell);
        service.repeat(service::audit);
        var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        input.readLine();
        service.isLoading = false;
        if (input.readLine() != null) {
            service.report();
        }
        System.exit(0);
    }

    private void repeat(Runnable step) {
        new Thread(() -> {
                    while (isLoading) {
                        try {
                            step.run();
                        } catch (TableException refused) {
                            System.out.println("refused " + refused.reason());
                        } catch (PaxosException unavailable) {
                            System.out.println("unavailable");
                        }
                        LockSupport.parkNanos(2_000_000);
                    }
                })
                .start();
    }

    private static int drawAccount() {
        return ThreadLocalRandom.current().nextInt(ACCOUNTS);
    }

    private void transferOld() {
        tables.update(rows -> {
            for (int amount : new int[] {-5, 5}) {
                int id = drawAccount();
                rows.put(
                        OLD,
                        id,
                        new OldAccount(rows.get(OLD, id).map(OldAccount::cents).orElse(0L) + amount));
            }
            return null;
        });
    }

    private void transferNew() {
        tables.update(rows -> {
            for (int amount : new int[] {-5, 5}) {
                int id = drawAccount();
                Account account = rows.get(NEW, id).orElse(new Account(0, 0));
                rows.put(NEW, id, new Account(account.cents() + amount, account.visits() + 1));
            }
            return rows.put(VISITS, "all", rows.get(VISITS, "all").orElse(0L) + 2);
        });
    }

    private void sell() {
        String seat = "seat " + ThreadLocalRandom.current().nextInt(100_000);
        seats.hold(seat, "ann")
                .filter(booking -> ThreadLocalRandom.current().nextBoolean())
                .ifPresent(booking -> seats.pay(booking.id().toString(), seat, booking.id()));
    }

    private void audit() {
        String line = tables.read(rows -> {
            List<Account> all = rows.scan(NEW).values();
            long visits = rows.get(VISITS, "all").orElse(0L);
            boolean balances = all.stream().mapToLong(Account::cents).sum() == 0
                    && all.stream().mapToLong(Account::visits).sum() == visits;
            return "audit " + (balances ? "balances" : "FAILS") + (visits > 0 ? " with visits" : "");
        });
        System.out.println(line);
        LockSupport.parkNanos(20_000_000);
    }

    /** Prints the changes of each booking, as a reader of the log sees them. */
    private void report() throws Exception {
        while (seats.heldCount() > 0) {
            Thread.sleep(50);
        }
        long lastSlot = tables.read(Rows::slot);
        tables.update(rows -> 0); // The consumer ends with this entry.
        Map<UUID, List<Seats.Change>> changes = new ConcurrentHashMap<>();
        var done = new CountDownLatch(1);
        PageStore store = new PageStore() {
            private volatile Optional<ConsumerPosition> saved = Optional.empty();

            @Override
            public Optional<ConsumerPosition> position(int group) {
                return saved;
            }

            @Override
            public void store(
                    int group, List<Entry> entries, Optional<ConsumerPosition> previous, ConsumerPosition next) {
                saved = Optional.of(next);
                for (Entry entry : entries) {
                    for (Seats.Notice notice : Seats.NOTICES.decodeAll(entry.events())) {
                        changes.computeIfAbsent(notice.booking(), id -> new ArrayList<>())
                                .add(notice.change());
                    }
                    if (entry.position().slot() > lastSlot) {
                        done.countDown();
                    }
                }
            }
        };
        LogConsumer consumer = LogConsumer.ofLog("report", node, store);
        done.await();
        consumer.close();
        changes.values().forEach(each -> System.out.println("booking " + each));
    }
}
