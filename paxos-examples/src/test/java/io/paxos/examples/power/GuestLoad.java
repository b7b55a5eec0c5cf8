// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.power;

import io.paxos.examples.kv.RespSocket;
import io.paxos.examples.kv.RespValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Writes to the guests, and checks later that each acknowledged write is there. No key is set twice, so a later write
 * cannot hide a loss. Counters reveal a command that is applied twice.
 */
final class GuestLoad {
    /** These hash tags belong to different groups, if the cluster has three. */
    private static final List<String> HASH_TAGS = List.of("{a}", "{b}", "{c}");

    private static final int BATCH_KEYS_MAX = 8;
    private static final int READ_KEYS_MAX = 200;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final List<Guest> guests;
    private final List<KeySeries> series =
            HASH_TAGS.stream().map(KeySeries::new).toList();
    private final List<Thread> writers = new ArrayList<>();
    private final Set<RespSocket> sockets = ConcurrentHashMap.newKeySet();
    private volatile boolean isRunning;

    GuestLoad(List<Guest> guests) {
        this.guests = guests;
    }

    /** Starts one writer for each hash tag. */
    void start(Random random) {
        isRunning = true;
        for (KeySeries each : series) {
            Random own = new Random(random.nextLong());
            Thread writer = new Thread(() -> write(each, own), "writer " + each.tag);
            writers.add(writer);
            writer.start();
        }
    }

    void stop() throws IOException, InterruptedException {
        isRunning = false;
        for (Thread writer : writers) {
            while (writer.isAlive()) {
                disconnect();
                writer.join(100);
            }
        }
        writers.clear();
    }

    /** Closes all connections, because a machine without power closes none. */
    void disconnect() throws IOException {
        for (RespSocket socket : sockets) {
            socket.close();
        }
    }

    /** Returns the number of acknowledged keys of each hash tag. */
    List<Integer> acknowledgedKeys() {
        return series.stream().map(each -> each.acknowledgedKeys.size()).toList();
    }

    /**
     * Reads all keys through this guest, and follows redirections. The writers must be stopped.
     *
     * @return the number of acknowledged keys that are missing
     * @throws AssertionError if a value or a counter is wrong
     */
    int countLostKeys(Guest guest) {
        int lost = 0;
        for (KeySeries each : series) {
            int lostHere = 0;
            for (int first = 0; first < each.sentKeys; first += READ_KEYS_MAX) {
                lostHere += countLostKeys(guest, each, first);
            }
            if (lostHere == 0) {
                checkCounter(guest, each);
            }
            lost += lostHere;
        }
        return lost;
    }

    private int countLostKeys(Guest guest, KeySeries each, int first) {
        int end = Math.min(each.sentKeys, first + READ_KEYS_MAX);
        String keys = IntStream.range(first, end).mapToObj(each::key).collect(Collectors.joining(" "));
        List<RespValue> values = read(guest, "MGET " + keys).elements();
        int lost = 0;
        for (int index = first; index < end; index++) {
            RespValue found = values.get(index - first);
            if (found.body().isEmpty()) {
                lost += each.acknowledgedKeys.contains(index) ? 1 : 0;
            } else if (!found.text().equals(each.value(index))) {
                throw new AssertionError(each.key(index) + " has a wrong value on " + guest.id() + ": " + found);
            }
        }
        return lost;
    }

    private void checkCounter(Guest guest, KeySeries each) {
        RespValue found = read(guest, "GET " + each.counter());
        int count = found.body().isEmpty() ? 0 : Integer.parseInt(found.text());
        if (count < each.countMin || count > each.countMax) {
            throw new AssertionError(each.counter() + " is " + count + " on " + guest.id() + ", and not within "
                    + each.countMin + ".." + each.countMax);
        }
    }

    private RespValue read(Guest first, String command) {
        RespValue[] reply = {first.ask(command)};
        GuestCluster.await(guests, "a read through " + first.id(), () -> {
            if (reply[0].line().startsWith("-")) {
                reply[0] = targetOf(reply[0].line(), first).ask(command);
            }
            return !reply[0].line().startsWith("-");
        });
        return reply[0];
    }

    /** Returns the guest that a redirection names, or else the fallback. */
    private Guest targetOf(String reply, Guest fallback) {
        return guests.stream()
                .filter(guest -> reply.startsWith("-MOVED") && reply.endsWith(guest.clientAddress()))
                .findFirst()
                .orElse(fallback);
    }

    private void write(KeySeries each, Random random) {
        Guest target = guests.get(series.indexOf(each));
        while (isRunning) {
            String error = writeUntilError(target, each, random);
            target = targetOf(error, guests.get(random.nextInt(guests.size())));
            LockSupport.parkNanos(RETRY_NANOS);
        }
    }

    private String writeUntilError(Guest target, KeySeries each, Random random) {
        try (RespSocket socket = target.connect()) {
            sockets.add(socket);
            try {
                String error = "";
                while (isRunning && error.isEmpty()) {
                    error = each.writeBatch(socket, random.nextInt(BATCH_KEYS_MAX) + 1);
                }
                return error;
            } finally {
                sockets.remove(socket);
            }
        } catch (IOException | UncheckedIOException failed) {
            return failed.toString();
        }
    }

    /** The keys and the counter of one hash tag. One writer changes them. */
    private static final class KeySeries {
        private static final int VALUE_SIZES = 11;

        private final String tag;
        private final Set<Integer> acknowledgedKeys = ConcurrentHashMap.newKeySet();
        private int sentKeys;
        private int countMin;
        private int countMax;

        KeySeries(String tag) {
            this.tag = tag;
        }

        String key(int index) {
            return tag + index;
        }

        String counter() {
            return tag + "count";
        }

        /** Returns from a few bytes to several KiB, so that some values span many sectors. */
        String value(int index) {
            return (key(index) + ".").repeat(1 << (index % VALUE_SIZES));
        }

        /** Sets new keys and increments the counter. Returns the last error reply, or an empty string. */
        String writeBatch(RespSocket socket, int keys) {
            int first = sentKeys;
            sentKeys += keys;
            countMax++;
            socket.send(IntStream.range(first, sentKeys)
                            .mapToObj(index -> "SET " + key(index) + " " + value(index) + "\r\n")
                            .collect(Collectors.joining())
                    + "INCR " + counter());
            String error = "";
            for (int index = first; index < sentKeys; index++) {
                String reply = socket.reply();
                if (reply.equals("+OK")) {
                    acknowledgedKeys.add(index);
                } else {
                    error = reply;
                }
            }
            String reply = socket.reply();
            if (!reply.startsWith(":")) {
                return reply;
            }
            countMin = Math.max(countMin + 1, Integer.parseInt(reply.substring(1)));
            return error;
        }
    }
}
