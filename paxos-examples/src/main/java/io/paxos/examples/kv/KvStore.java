// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.kv.KvCommand.Operation;
import io.paxos.examples.kv.resp.Decimal;
import io.paxos.examples.kv.resp.RespReply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/**
 * Executes operations on the {@link Keyspace}. Replies are in RESP2, and errors have the wording of Redis.
 *
 * <p>The same commands give the same replies and the same state on every node, whatever its settings. Only the apply
 * thread may execute commands.
 */
final class KvStore {

    /** Estimated memory of an entry besides its key and value, in bytes. */
    static final int ENTRY_OVERHEAD_BYTES = 128;

    /** Maximum size of the values in the reply to {@code MGET}, {@code KEYS} or {@code EXEC}, in bytes. */
    static final int REPLY_BYTES_MAX = 4 << 20;

    /**
     * Maximum number of {@code KEYS} and {@code SCAN} commands in a transaction that is written to the log. Each such
     * command may visit all keys, on every node and in every replay. Never change this limit: replaying an existing log
     * could then result in a different state.
     */
    static final int LISTINGS_MAX = 16;

    private static final byte[] TOO_MANY_LISTINGS =
            RespReply.error("EXECABORT a transaction that writes or watches may contain at most " + LISTINGS_MAX
                    + " KEYS and SCAN commands");
    private static final byte[] REPLY_OMITTED = RespReply.error("APPLIED reply omitted: EXEC returns at most 4 MiB");
    private static final byte[] OK = RespReply.status("OK");
    private static final byte[] NULL_REPLY = RespReply.bulk((byte[]) null);
    private static final byte[] NOT_AN_INTEGER = RespReply.error("ERR value is not an integer or out of range");
    private static final byte[] OVERFLOW = RespReply.error("ERR increment or decrement would overflow");

    private final Keyspace keyspace = new Keyspace();

    Keyspace keyspace() {
        return keyspace;
    }

    /** Returns the estimated memory of the store, in bytes. Any thread may call it. */
    long storeBytes() {
        return keyspace.bytes();
    }

    /** Executes a command and returns its reply. No input of a client makes it throw. */
    byte[] execute(KvCommand command) {
        return execute(command, keyspace.nowMillis());
    }

    /**
     * Executes a command and returns its reply.
     *
     * @param nowMillis the agreed time (see {@link Keyspace}) from which {@code TTL} counts; it never affects the state
     */
    byte[] execute(KvCommand command, long nowMillis) {
        return switch (command.operation()) {
            case GET -> RespReply.bulk(keyspace.get(command.argument(0)));
            case SET -> set(command.argument(0), command.argument(1));
            case SET_NX -> has(command.argument(0)) ? NULL_REPLY : set(command.argument(0), command.argument(1));
            case SET_XX -> has(command.argument(0)) ? set(command.argument(0), command.argument(1)) : NULL_REPLY;
            case DEL -> delete(command.arguments());
            case EXISTS ->
                RespReply.integer(command.arguments().stream().filter(this::has).count());
            case ADD -> add(command.argument(0), command.delta());
            case MGET -> getMany(command.arguments());
            case DBSIZE -> RespReply.integer(keyspace.size());
            case CAS -> compareAndSet(command.argument(0), command.argument(1), command.argument(2));
            case TICK -> OK;
            case SET_WITH_OPTIONS ->
                set(command.argument(0), command.argument(1), command.number(2), command.number(3));
            case MSET -> setMany(command.arguments());
            case MSETNX -> booleanReply(setManyIfAbsent(command.arguments()));
            case APPEND -> append(command.argument(0), command.argument(1), command.number(2));
            case GETDEL -> RespReply.bulk(keyspace.remove(command.argument(0)));
            case GETEX -> getAndExpire(command.argument(0), command.number(1), command.number(2));
            case EXPIRE -> booleanReply(expire(command.argument(0), command.number(1), command.number(2)));
            case PERSIST -> booleanReply(keyspace.removeDeadline(command.argument(0)));
            case TTL -> RespReply.integer(secondsLeft(command.argument(0), nowMillis));
            case PTTL -> RespReply.integer(millisLeft(command.argument(0), nowMillis));
            case STRLEN -> RespReply.integer(valueOrEmpty(command.argument(0)).length);
            case TYPE -> RespReply.status(has(command.argument(0)) ? "string" : "none");
            case KEYS -> keys(command.argument(0));
            case SCAN -> keyspace.scanIndex().page(command.number(0), command.number(1), command.argument(2));
            case WATCH -> RespReply.integer(keyspace.watchedKeys().watch(command.arguments()));
            case UNCHANGED -> booleanReply(isUnchanged(command));
            case REPLY -> command.argument(0);
            case TRANSACTION, READ_TRANSACTION -> transact(command, nowMillis);
        };
    }

    private byte[] transact(KvCommand transaction, long nowMillis) {
        List<KvCommand> parts;
        try {
            parts = transaction.parts();
        } catch (CorruptCommandException e) {
            return RespReply.error("EXECABORT corrupt transaction: " + e.getMessage());
        }
        if (!transaction.operation().isRead()
                && parts.stream().filter(KvStore::listsKeys).count() > LISTINGS_MAX) {
            return TOO_MANY_LISTINGS;
        }
        if (parts.stream().anyMatch(part -> part.operation() == Operation.UNCHANGED && !isUnchanged(part))) {
            return RespReply.nullArray();
        }
        List<byte[]> replies = new ArrayList<>(parts.size());
        long bytes = 0;
        for (KvCommand part : parts) {
            if (part.operation() != Operation.UNCHANGED) {
                // Once the replies are too large, reads are skipped. Writes still run, because the transaction must be
                // atomic and its earlier writes cannot be undone.
                boolean skipped = bytes > REPLY_BYTES_MAX && part.operation().isRead();
                byte[] reply = skipped ? REPLY_OMITTED : execute(part, nowMillis);
                bytes += reply.length;
                boolean omitted = bytes > REPLY_BYTES_MAX && reply.length > REPLY_OMITTED.length && reply[0] != '-';
                replies.add(omitted ? REPLY_OMITTED : reply);
            }
        }
        return RespReply.array(replies);
    }

    private static boolean listsKeys(KvCommand command) {
        return command.operation() == Operation.KEYS || command.operation() == Operation.SCAN;
    }

    private boolean isUnchanged(KvCommand condition) {
        return keyspace.watchedKeys().isUnchanged(condition.argument(0), condition.number(1));
    }

    private boolean has(byte[] key) {
        return keyspace.get(key) != null;
    }

    private byte[] valueOrEmpty(byte[] key) {
        byte[] value = keyspace.get(key);
        return value == null ? new byte[0] : value;
    }

    private byte[] set(byte[] key, byte[] value) {
        keyspace.put(key, value);
        keyspace.removeDeadline(key);
        return OK;
    }

    private byte[] set(byte[] key, byte[] value, long options, long lifetimeMillis) {
        byte[] old = keyspace.get(key);
        boolean refused = old == null ? WriteOption.XX.isIn(options) : WriteOption.NX.isIn(options);
        if (!refused) {
            keyspace.put(key, value);
            updateDeadline(key, options, lifetimeMillis);
        }
        if (WriteOption.GET.isIn(options)) {
            return RespReply.bulk(old);
        }
        return refused ? NULL_REPLY : OK;
    }

    private void updateDeadline(byte[] key, long options, long lifetimeMillis) {
        if (WriteOption.EXPIRES.isIn(options)) {
            keyspace.expireAfter(key, lifetimeMillis);
        } else if (!WriteOption.KEEPTTL.isIn(options)) {
            keyspace.removeDeadline(key);
        }
    }

    private byte[] setMany(List<byte[]> pairs) {
        for (int i = 0; i < pairs.size(); i += 2) {
            set(pairs.get(i), pairs.get(i + 1));
        }
        return OK;
    }

    private boolean setManyIfAbsent(List<byte[]> pairs) {
        for (int i = 0; i < pairs.size(); i += 2) {
            if (has(pairs.get(i))) {
                return false;
            }
        }
        setMany(pairs);
        return true;
    }

    private byte[] append(byte[] key, byte[] suffix, long bytesMax) {
        byte[] old = valueOrEmpty(key);
        int length = old.length + suffix.length;
        long limit = Math.min(bytesMax, KvCommand.VALUE_BYTES_LIMIT);
        if (length > limit) {
            return RespReply.error("ERR value is too large: " + length + " bytes, the limit is " + limit);
        }
        byte[] value = Arrays.copyOf(old, length);
        System.arraycopy(suffix, 0, value, old.length, suffix.length);
        keyspace.put(key, value);
        return RespReply.integer(length);
    }

    private byte[] getAndExpire(byte[] key, long options, long lifetimeMillis) {
        byte[] value = keyspace.get(key);
        if (value != null) {
            updateDeadline(key, options, lifetimeMillis);
        }
        return RespReply.bulk(value);
    }

    private boolean expire(byte[] key, long options, long lifetimeMillis) {
        long oldDeadline = keyspace.deadlineOf(key);
        long newDeadline = keyspace.deadlineAfter(lifetimeMillis);
        if (!has(key)
                || (oldDeadline == Keyspace.NEVER ? WriteOption.XX : WriteOption.NX).isIn(options)
                || (WriteOption.GT.isIn(options) && newDeadline <= oldDeadline)
                || (WriteOption.LT.isIn(options) && newDeadline >= oldDeadline)) {
            return false;
        }
        keyspace.expireAfter(key, lifetimeMillis);
        return true;
    }

    /** Returns -2 for a missing key, and -1 for a key without a deadline. */
    private long millisLeft(byte[] key, long nowMillis) {
        long deadline = keyspace.deadlineOf(key);
        if (deadline == Keyspace.NEVER) {
            return has(key) ? -1 : -2;
        }
        return Math.max(0, deadline - nowMillis);
    }

    /** Rounds to the nearest second, as Redis does. */
    private long secondsLeft(byte[] key, long nowMillis) {
        long millis = millisLeft(key, nowMillis);
        return millis < 0 ? millis : Long.divideUnsigned(millis + 500, 1_000);
    }

    private byte[] keys(byte[] pattern) {
        List<byte[]> matches = new ArrayList<>();
        long[] bytes = {0};
        boolean complete = keyspace.visitKeysWhile(key -> {
            if (KeyPattern.matches(pattern, key)) {
                byte[] bulk = RespReply.bulk(key);
                matches.add(bulk);
                bytes[0] += bulk.length;
            }
            return bytes[0] <= REPLY_BYTES_MAX;
        });
        return complete
                ? RespReply.array(matches)
                : RespReply.error("ERR reply is too large: above " + REPLY_BYTES_MAX + " bytes, use SCAN");
    }

    private byte[] compareAndSet(byte[] key, byte[] expected, byte[] replacement) {
        byte[] current = keyspace.get(key);
        if (current == null || !Arrays.equals(current, expected)) {
            return RespReply.integer(0);
        }
        keyspace.put(key, replacement);
        return RespReply.integer(1);
    }

    private byte[] add(byte[] key, long delta) {
        byte[] current = keyspace.get(key);
        OptionalLong number =
                current == null ? OptionalLong.of(0) : Decimal.parse(new String(current, StandardCharsets.ISO_8859_1));
        if (number.isEmpty()) {
            return NOT_AN_INTEGER;
        }
        long sum = number.getAsLong() + delta;
        boolean overflows = ((number.getAsLong() ^ sum) & (delta ^ sum)) < 0;
        if (overflows) {
            return OVERFLOW;
        }
        keyspace.put(key, Long.toString(sum).getBytes(StandardCharsets.US_ASCII));
        return RespReply.integer(sum);
    }

    private byte[] delete(List<byte[]> keys) {
        long deleted = 0;
        for (byte[] key : keys) {
            if (keyspace.remove(key) != null) {
                deleted++;
            }
        }
        return RespReply.integer(deleted);
    }

    private byte[] getMany(List<byte[]> keys) {
        List<byte[]> replies = new ArrayList<>(keys.size());
        long bytes = 0;
        for (byte[] key : keys) {
            byte[] reply = RespReply.bulk(keyspace.get(key));
            bytes += reply.length;
            if (bytes > REPLY_BYTES_MAX) {
                return RespReply.error(
                        "ERR reply is too large: above " + REPLY_BYTES_MAX + " bytes, ask for fewer keys");
            }
            replies.add(reply);
        }
        return RespReply.array(replies);
    }

    private static byte[] booleanReply(boolean value) {
        return RespReply.integer(value ? 1 : 0);
    }
}
