// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.model.Entry;
import io.paxos.model.GroupMessage;
import io.paxos.model.HashSlotRange;
import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Balances that never fall below zero. Commands and queries are text, and return a balance.
 *
 * <pre>
 *   add ACCOUNT AMOUNT             the check refuses an overdraft, and any account whose name begins with "closed"
 *   send ACCOUNT AMOUNT TARGET     pays by a message; the target is an account, or a group's number
 *   get ACCOUNT
 *   sum
 * </pre>
 */
public class Accounts implements KeyedStateMachine, TransactionalStateMachine {
    private TreeMap<String, Long> balances = new TreeMap<>();

    public static byte[] add(String account, long amount) {
        return ("add " + account + " " + amount).getBytes(UTF_8);
    }

    public static byte[] send(String account, long amount, String target) {
        return ("send " + account + " " + amount + " " + target).getBytes(UTF_8);
    }

    public static byte[] get(String account) {
        return ("get " + account).getBytes(UTF_8);
    }

    public static byte[] sum() {
        return "sum".getBytes(UTF_8);
    }

    public static long balanceIn(byte[] result) {
        return Long.parseLong(new String(result, UTF_8));
    }

    /** Returns a name whose hash slot is in the range. */
    public static String nameIn(String prefix, HashSlotRange range) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> prefix + number)
                .filter(name -> range.containsKey(name.getBytes(UTF_8)))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> wordsOf(byte[] command) {
        return List.of(new String(command, UTF_8).split(" ", -1));
    }

    @Override
    public void validate(byte[] command) {
        if (new String(command, UTF_8).startsWith("add invalid")) {
            throw new IllegalArgumentException("the account is invalid");
        }
    }

    @Override
    public List<byte[]> keys(byte[] command) {
        return wordsOf(command).stream()
                .skip(1)
                .limit(1)
                .map(name -> name.getBytes(UTF_8))
                .toList();
    }

    @Override
    public Optional<String> check(List<byte[]> commands) {
        TreeMap<String, Long> changed = new TreeMap<>();
        for (byte[] command : commands) {
            List<String> words = wordsOf(command);
            if (words.get(0).equals("add")) {
                String account = words.get(1);
                long balance = changed.getOrDefault(account, balanceOf(account)) + Long.parseLong(words.get(2));
                if (balance < 0 || account.startsWith("closed")) {
                    return Optional.of(account + (balance < 0 ? " lacks funds" : " is closed"));
                }
                changed.put(account, balance);
            }
        }
        return Optional.empty();
    }

    @Override
    public byte[] apply(Entry entry) {
        List<String> words = wordsOf(entry.command());
        if (words.get(0).equals("add")) {
            balances.merge(words.get(1), Long.parseLong(words.get(2)), Long::sum);
        } else if (words.get(0).equals("send")) {
            long amount = Long.parseLong(words.get(2));
            String target = words.get(3);
            GroupMessage deposit = Character.isDigit(target.charAt(0))
                    ? GroupMessage.toGroup(Integer.parseInt(target), add("treasury", amount))
                    : GroupMessage.of(add(target, amount));
            entry.send(deposit.ifRefused(add(words.get(1), amount)));
            balances.merge(words.get(1), -amount, Long::sum);
        }
        return query(entry.command());
    }

    private long balanceOf(String account) {
        return balances.getOrDefault(account, 0L);
    }

    @Override
    public byte[] query(byte[] query) {
        List<String> words = wordsOf(query);
        long balance = words.size() > 1
                ? balanceOf(words.get(1))
                : balances.values().stream().mapToLong(Long::longValue).sum();
        return Long.toString(balance).getBytes(UTF_8);
    }

    @Override
    public void retain(HashSlotRange range) {
        balances.keySet().removeIf(account -> !range.containsKey(account.getBytes(UTF_8)));
    }

    @Override
    public Snapshot snapshot() {
        TreeMap<String, Long> copy = new TreeMap<>(balances);
        return out -> {
            out.writeInt(copy.size());
            for (Map.Entry<String, Long> account : copy.entrySet()) {
                out.writeUTF(account.getKey());
                out.writeLong(account.getValue());
            }
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        balances = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            balances.put(in.readUTF(), in.readLong());
        }
    }
}
