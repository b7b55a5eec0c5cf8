// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bank;

import io.paxos.KeyedStateMachine;
import io.paxos.Snapshot;
import io.paxos.TransactionalStateMachine;
import io.paxos.model.Entry;
import io.paxos.model.GroupMessage;
import io.paxos.model.HashSlotRange;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Numbered accounts with a cheap encoding. A command has four integers: operation, account, amount and target. */
final class Bank implements KeyedStateMachine, TransactionalStateMachine {
    static final int ACCOUNTS = 10_000;
    static final int GROUPS = 16;

    private static final int OPENING_BALANCE = 1_000_000;
    private static final int ADD = 1;
    private static final int SEND = 2;
    private static final int RECEIVE = 3;
    private static final int GET = 4;
    private static final int SUM = 5;

    /**
     * The result of each command, for one account or for several.
     *
     * @param gain the balance minus the opening balance
     * @param inTransit the money that messages have taken, minus the money that they have brought
     * @param additions the number of applied {@link #add} commands
     * @param receipts the number of received messages
     */
    record Totals(long gain, long inTransit, long additions, long receipts) {
        static final Totals ZERO = new Totals(0, 0, 0, 0);

        static Totals of(List<byte[]> results) {
            return results.stream()
                    .map(ByteBuffer::wrap)
                    .map(in -> new Totals(in.getLong(), in.getLong(), in.getLong(), in.getLong()))
                    .reduce(ZERO, Totals::plus);
        }

        Totals plus(Totals other) {
            return new Totals(
                    gain + other.gain,
                    inTransit + other.inTransit,
                    additions + other.additions,
                    receipts + other.receipts);
        }

        byte[] encode() {
            return ByteBuffer.allocate(4 * Long.BYTES)
                    .putLong(gain)
                    .putLong(inTransit)
                    .putLong(additions)
                    .putLong(receipts)
                    .array();
        }
    }

    private record Order(int operation, int account, int amount, int target) {
        static Order of(byte[] command) {
            ByteBuffer in = ByteBuffer.wrap(command);
            return new Order(in.getInt(), in.getInt(), in.getInt(), in.getInt());
        }

        byte[] encode() {
            return ByteBuffer.allocate(4 * Integer.BYTES)
                    .putInt(operation)
                    .putInt(account)
                    .putInt(amount)
                    .putInt(target)
                    .array();
        }
    }

    private final Map<Integer, Totals> accounts = new HashMap<>();

    static byte[] add(int account, int amount) {
        return new Order(ADD, account, amount, 0).encode();
    }

    /** Pays by a message. */
    static byte[] send(int account, int amount, int target) {
        return new Order(SEND, account, amount, target).encode();
    }

    static byte[] get(int account) {
        return new Order(GET, account, 0, 0).encode();
    }

    /** Returns the totals of a whole group. */
    static byte[] sum() {
        return new Order(SUM, 0, 0, 0).encode();
    }

    static byte[] keyOf(int account) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(account).array();
    }

    static List<byte[]> keysOf(byte[] command) {
        return ByteBuffer.wrap(command).getInt() == SUM
                ? List.of()
                : List.of(Arrays.copyOfRange(command, Integer.BYTES, 2 * Integer.BYTES));
    }

    @Override
    public List<byte[]> keys(byte[] command) {
        return keysOf(command);
    }

    /** A transaction of these tests has at most one withdrawal. */
    @Override
    public Optional<String> check(List<byte[]> commands) {
        for (byte[] command : commands) {
            Order order = Order.of(command);
            if (order.amount < 0 && OPENING_BALANCE + totalsOf(order.account).gain + order.amount < 0) {
                return Optional.of("account " + order.account + " lacks funds");
            }
        }
        return Optional.empty();
    }

    @Override
    public byte[] apply(Entry entry) {
        Order order = Order.of(entry.command());
        switch (order.operation) {
            case ADD -> accounts.merge(order.account, new Totals(order.amount, 0, 1, 0), Totals::plus);
            case RECEIVE -> accounts.merge(order.account, new Totals(order.amount, -order.amount, 0, 1), Totals::plus);
            case SEND -> {
                entry.send(GroupMessage.of(new Order(RECEIVE, order.target, order.amount, 0).encode()));
                accounts.merge(order.account, new Totals(-order.amount, order.amount, 0, 0), Totals::plus);
            }
            default -> {}
        }
        return query(entry.command());
    }

    private Totals totalsOf(int account) {
        return accounts.getOrDefault(account, Totals.ZERO);
    }

    @Override
    public byte[] query(byte[] query) {
        Order order = Order.of(query);
        return order.operation == SUM
                ? accounts.values().stream().reduce(Totals.ZERO, Totals::plus).encode()
                : totalsOf(order.account).encode();
    }

    @Override
    public void retain(HashSlotRange range) {
        accounts.keySet().removeIf(account -> !range.containsKey(keyOf(account)));
    }

    @Override
    public Snapshot snapshot() {
        Map<Integer, Totals> copy = new HashMap<>(accounts);
        return out -> {
            out.writeInt(copy.size());
            for (int account : copy.keySet().stream().sorted().toList()) {
                out.writeInt(account);
                out.write(copy.get(account).encode());
            }
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        accounts.clear();
        for (int left = in.readInt(); left > 0; left--) {
            accounts.put(in.readInt(), new Totals(in.readLong(), in.readLong(), in.readLong(), in.readLong()));
        }
    }
}
