// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.simulation.check.Model;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Transfers between accounts. The model has one key and no hints, and a transfer's answer reveals little about the
 * order. A search for a linearization is therefore very slow.
 */
class BankWorkload
        implements Workload<Map<Integer, Long>, BankWorkload.Transfer, Long>,
                Model<Map<Integer, Long>, BankWorkload.Transfer, Long> {

    private static final int ACCOUNTS = 8;
    private static final long OPENING_BALANCE = 1_000;

    /** Answers 1 if it succeeds, and 0 otherwise. An amount of 0 reads the balance of {@code from}. */
    record Transfer(int from, int to, int amount) {}

    static class Bank implements StateMachine {
        final long[] balances = new long[ACCOUNTS];

        Bank() {
            Arrays.fill(balances, OPENING_BALANCE);
        }

        @Override
        public void validate(byte[] command) {
            if (command.length != 3
                    || (command[0] | command[1] | command[2]) < 0
                    || (command[0] | command[1]) >= ACCOUNTS) {
                throw new IllegalArgumentException("not a transfer");
            }
        }

        @Override
        public byte[] apply(Entry entry) {
            byte[] command = entry.command();
            if (command[2] == 0) {
                return query(command);
            }
            boolean isCovered = balances[command[0]] >= command[2];
            if (isCovered) {
                balances[command[0]] -= command[2];
                balances[command[1]] += command[2];
            }
            return bytes(isCovered ? 1 : 0);
        }

        @Override
        public byte[] query(byte[] query) {
            return bytes(balances[query[0]]);
        }

        @Override
        public Snapshot snapshot() {
            long[] captured = balances.clone();
            return out -> {
                for (long balance : captured) {
                    out.writeLong(balance);
                }
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            for (int account = 0; account < ACCOUNTS; account++) {
                balances[account] = in.readLong();
            }
        }

        static byte[] bytes(long number) {
            return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
        }
    }

    @Override
    public StateMachine newStateMachine() {
        return new Bank();
    }

    @Override
    public Transfer nextInput(SplittableRandom random, long operation) {
        int amount = random.nextInt(5) == 0 ? 0 : random.nextInt(1, 128);
        return new Transfer(random.nextInt(ACCOUNTS), random.nextInt(ACCOUNTS), amount);
    }

    @Override
    public byte[] encode(Transfer transfer) {
        return new byte[] {(byte) transfer.from, (byte) transfer.to, (byte) transfer.amount};
    }

    @Override
    public boolean isRead(Transfer transfer) {
        return transfer.amount == 0;
    }

    @Override
    public Long decode(Transfer transfer, byte[] result) {
        return ByteBuffer.wrap(result).getLong();
    }

    @Override
    public Model<Map<Integer, Long>, Transfer, Long> model() {
        return this;
    }

    @Override
    public Map<Integer, Long> initial() {
        return Map.of();
    }

    @Override
    public Map<Integer, Long> step(Map<Integer, Long> balances, Transfer transfer, Long answer) {
        long balance = balances.getOrDefault(transfer.from, OPENING_BALANCE);
        boolean moves = transfer.amount > 0 && balance >= transfer.amount;
        long expected = transfer.amount == 0 ? balance : moves ? 1 : 0;
        if (answer != null && answer != expected) {
            return null;
        }
        if (!moves) {
            return balances;
        }
        Map<Integer, Long> next = new TreeMap<>(balances);
        next.put(transfer.from, balance - transfer.amount);
        next.put(transfer.to, next.getOrDefault(transfer.to, OPENING_BALANCE) + transfer.amount);
        return next;
    }
}
