// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.examples.kv.resp.Decimal;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.ScanPage.Cursors;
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
 *
 * <p>A transaction can repeat an operation thousands of times. So no operation copies or parses a stored value unless
 * the reply contains it, and all listings of a transaction share one {@link MatchBudget}.
 */
public final class KvStore {

    /** Estimated memory of an entry besides its key and value, in bytes. */
    static final int ENTRY_OVERHEAD_BYTES = 128;

    /** Maximum size of the values in the reply to {@code MGET}, {@code KEYS} or {@code EXEC}, in bytes. */
    public static final int REPLY_BYTES_MAX = 4 << 20;

    /**
     * Maximum number of {@code KEYS} and {@code SCAN} commands in a transaction that is written to the log. Each such
     * command may visit all keys, on every node and in every replay. Never change this limit: replaying an existing log
     * could then result in a different state.
     */
    public static final int LISTINGS_MAX = 16;

    public static final byte[] TOO_MANY_KEYS =
            RespReply.error("ERR reply is too large: above " + REPLY_BYTES_MAX + " bytes, use SCAN");

    private static final byte[] TOO_MANY_LISTINGS =
            RespReply.error("EXECABORT a transaction that writes or watches may contain at most " + LISTINGS_MAX
                    + " KEYS and SCAN commands");
    private static final byte[] REPLY_OMITTED = RespReply.error("APPLIED reply omitted: EXEC returns at most 4 MiB");
    private static final byte[] OK = RespReply.status("OK");
    private static final byte[] NULL_REPLY = RespReply.bulk((byte[]) null);
    private static final byte[] NOT_AN_INTEGER = RespReply.error("ERR value is not an integer or out of range");
    private static final byte[] OVERFLOW = RespReply.error("ERR increment or decrement would overflow");

    /** The length of the longest 64-bit integer, with its sign. */
    private static final int INTEGER_BYTES_MAX = 20;

    private final Keyspace keyspace;
    private final MatchBudget matchBudget = new MatchBudget();

    /** Whether the replies of the current transaction have exceeded {@link #REPLY_BYTES_MAX}. */
    private boolean repliesAreFull;

    /** Creates an empty store on the heap. */
    public KvStore() {
        this(new MemoryKeyspace());
    }

    KvStore(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    public Keyspace keyspace() {
        return keyspace;
    }

    /** Returns the estimated memory of the store, in bytes. Any thread may call it. */
    long storeBytes() {
        return keyspace.bytes();
    }

    /** Executes a command of the log and returns its reply. No input of a client makes it throw. */
    public byte[] execute(KvCommand command) {
        matchBudget.resetForLog();
        byte[] reply = execute(command, keyspace.nowMillis());
        keyspace.finishAppends();
        return reply;
    }

    /**
     * Executes a read that is not in the log, and returns its reply.
     *
     * @param nowMillis the agreed time (see {@link Keyspace}) from which {@code TTL} counts; it never affects the state
     */
    public byte[] read(KvCommand command, long nowMillis) {
        matchBudget.resetForRead(keyspace.size(), keyspace.keyBytes());
        return execute(command, nowMillis);
    }

    private byte[] execute(KvCommand command, long nowMillis) {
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
            case GETDEL -> getAndDelete(command.argument(0));
            case GETEX -> getAndExpire(command.argument(0), command.number(1), command.number(2));
            case EXPIRE -> booleanReply(expire(command.argument(0), command.number(1), command.number(2)));
            case PERSIST -> booleanReply(keyspace.removeDeadline(command.argument(0)));
            case TTL -> RespReply.integer(secondsLeft(command.argument(0), nowMillis));
            case PTTL -> RespReply.integer(millisLeft(command.argument(0), nowMillis));
            case STRLEN -> RespReply.integer(Math.max(0, keyspace.lengthOf(command.argument(0))));
            case TYPE -> RespReply.status(has(command.argument(0)) ? "string" : "none");
            case KEYS -> keys(command.argument(0));
            case SCAN ->
                ScanPage.read(
                        keyspace,
                        Cursors.WHOLE,
                        command.number(0),
                        command.number(1),
                        command.argument(2),
                        matchBudget);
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
                repliesAreFull = bytes > REPLY_BYTES_MAX;
                boolean skipped = repliesAreFull && part.operation().isRead();
                byte[] reply = skipped ? REPLY_OMITTED : execute(part, nowMillis);
                bytes += reply.length;
                boolean omitted = bytes > REPLY_BYTES_MAX && reply.length > REPLY_OMITTED.length && reply[0] != '-';
                replies.add(omitted ? REPLY_OMITTED : reply);
            }
        }
        repliesAreFull = false;
        return RespReply.array(replies);
    }

    private static boolean listsKeys(KvCommand command) {
        return command.operation() == Operation.KEYS || command.operation() == Operation.SCAN;
    }

    private boolean isUnchanged(KvCommand condition) {
        return keyspace.watchedKeys().isUnchanged(condition.argument(0), condition.number(1));
    }

    private boolean has(byte[] key) {
        return keyspace.lengthOf(key) != Keyspace.ABSENT;
    }

    /** Returns the value as the reply to a write. It does not build a reply that the transaction would omit. */
    private byte[] valueReply(byte[] key) {
        return repliesAreFull && keyspace.lengthOf(key) > REPLY_OMITTED.length
                ? REPLY_OMITTED
                : RespReply.bulk(keyspace.get(key));
    }

    private byte[] set(byte[] key, byte[] value) {
        keyspace.put(key, value);
        keyspace.removeDeadline(key);
        return OK;
    }

    private byte[] set(byte[] key, byte[] value, long options, long lifetimeMillis) {
        boolean refused = (has(key) ? WriteOption.NX : WriteOption.XX).isIn(options);
        byte[] reply = WriteOption.GET.isIn(options) ? valueReply(key) : refused ? NULL_REPLY : OK;
        if (!refused) {
            keyspace.put(key, value);
            updateDeadline(key, options, lifetimeMillis);
        }
        return reply;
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
        int length = Math.max(0, keyspace.lengthOf(key)) + suffix.length;
        long limit = Math.min(bytesMax, KvCommand.VALUE_BYTES_LIMIT);
        if (length > limit) {
            return RespReply.error("ERR value is too large: " + length + " bytes, the limit is " + limit);
        }
        keyspace.append(key, suffix);
        return RespReply.integer(length);
    }

    private byte[] getAndDelete(byte[] key) {
        byte[] reply = valueReply(key);
        keyspace.remove(key);
        return reply;
    }

    private byte[] getAndExpire(byte[] key, long options, long lifetimeMillis) {
        byte[] reply = valueReply(key);
        if (has(key)) {
            updateDeadline(key, options, lifetimeMillis);
        }
        return reply;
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
            if (KeyPattern.matches(pattern, key, matchBudget)) {
                byte[] bulk = RespReply.bulk(key);
                matches.add(bulk);
                bytes[0] += bulk.length;
            }
            return bytes[0] <= REPLY_BYTES_MAX && !matchBudget.isExhausted();
        });
        if (matchBudget.isExhausted()) {
            return MatchBudget.EXHAUSTED;
        }
        return complete ? RespReply.array(matches) : TOO_MANY_KEYS;
    }

    private byte[] compareAndSet(byte[] key, byte[] expected, byte[] replacement) {
        if (keyspace.lengthOf(key) != expected.length || !Arrays.equals(keyspace.get(key), expected)) {
            return RespReply.integer(0);
        }
        keyspace.put(key, replacement);
        return RespReply.integer(1);
    }

    private byte[] add(byte[] key, long delta) {
        if (keyspace.lengthOf(key) > INTEGER_BYTES_MAX) {
            return NOT_AN_INTEGER;
        }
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
            if (keyspace.remove(key)) {
                deleted++;
            }
        }
        return RespReply.integer(deleted);
    }

    private byte[] getMany(List<byte[]> keys) {
        long bytes = 0;
        for (byte[] key : keys) {
            bytes += bulkBytes(keyspace.lengthOf(key));
        }
        if (bytes > REPLY_BYTES_MAX) {
            return RespReply.error("ERR reply is too large: above " + REPLY_BYTES_MAX + " bytes, ask for fewer keys");
        }
        List<byte[]> replies = new ArrayList<>(keys.size());
        for (byte[] key : keys) {
            replies.add(RespReply.bulk(keyspace.get(key)));
        }
        return RespReply.array(replies);
    }

    /** Returns the size of the bulk string for a value of this length. */
    private static int bulkBytes(int length) {
        return length == Keyspace.ABSENT
                ? NULL_REPLY.length
                : "$\r\n\r\n".length() + Integer.toString(length).length() + length;
    }

    private static byte[] booleanReply(boolean value) {
        return RespReply.integer(value ? 1 : 0);
    }
}
