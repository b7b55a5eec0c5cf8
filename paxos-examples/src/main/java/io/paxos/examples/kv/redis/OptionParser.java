// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import static io.paxos.examples.kv.store.KvCommand.bytesOf;

import io.paxos.examples.kv.resp.Decimal;
import io.paxos.examples.kv.store.KeyPattern;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.ScanPage;
import io.paxos.examples.kv.store.WriteOption;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Translates Redis commands that have options or numbers into {@link KvCommand}s. The caller checks the arity. */
public final class OptionParser {

    private static final long SCAN_COUNT_DEFAULT = 10;
    private static final Set<String> TIME_OPTIONS = Set.of("EX", "PX", "EXAT", "PXAT");

    /** The ways to state when a key expires, named after the options of {@code SET}. */
    enum TimeFormat {
        EX(1_000, false),
        PX(1, false),
        EXAT(1_000, true),
        PXAT(1, true);

        private final long unitMillis;
        private final boolean absolute;

        TimeFormat(long unitMillis, boolean absolute) {
            this.unitMillis = unitMillis;
            this.absolute = absolute;
        }

        /** Returns the options that describe a time of this format. */
        private long bits() {
            return absolute ? WriteOption.UNIX_TIME.bit() : 0;
        }

        /** Converts a time argument into milliseconds. As in Redis, the deadline must fit into 64 bits. */
        private long millis(long time, String command) throws InvalidArgumentException {
            long millisMax = absolute ? Long.MAX_VALUE : Long.MAX_VALUE - System.currentTimeMillis();
            if (time > millisMax / unitMillis || time < Long.MIN_VALUE / unitMillis) {
                throw invalidTime(command);
            }
            return time * unitMillis;
        }

        private long positiveMillis(byte[] argument, String command) throws InvalidArgumentException {
            long time = parseInteger(argument);
            if (time <= 0) {
                throw invalidTime(command);
            }
            return millis(time, command);
        }
    }

    private record Parsed(long bits, long millis) {}

    private OptionParser() {}

    /** Parses {@code SET}. Where possible, it uses an operation that nodes of older releases can apply too. */
    static KvCommand set(List<byte[]> arguments) throws InvalidArgumentException {
        if (arguments.size() == 2) {
            return new KvCommand(Operation.SET, arguments);
        }
        Parsed options =
                parseOptions("set", arguments.subList(2, arguments.size()), Set.of("NX", "XX", "GET", "KEEPTTL"));
        if (options.bits == WriteOption.NX.bit() || options.bits == WriteOption.XX.bit()) {
            Operation operation = WriteOption.NX.isIn(options.bits) ? Operation.SET_NX : Operation.SET_XX;
            return new KvCommand(operation, arguments.subList(0, 2));
        }
        return setWithOptions(arguments.get(0), arguments.get(1), options);
    }

    /** Parses {@code SETEX} and {@code PSETEX}. */
    static KvCommand setExpiring(String command, TimeFormat format, List<byte[]> arguments)
            throws InvalidArgumentException {
        long lifetime = format.positiveMillis(arguments.get(1), command);
        return setWithOptions(arguments.get(0), arguments.get(2), new Parsed(WriteOption.EXPIRES.bit(), lifetime));
    }

    static KvCommand getAndSet(List<byte[]> arguments) {
        return setWithOptions(arguments.get(0), arguments.get(1), new Parsed(WriteOption.GET.bit(), 0));
    }

    private static KvCommand setWithOptions(byte[] key, byte[] value, Parsed options) {
        return KvCommand.of(Operation.SET_WITH_OPTIONS, key, value, bytesOf(options.bits), bytesOf(options.millis));
    }

    static KvCommand getAndExpire(List<byte[]> arguments) throws InvalidArgumentException {
        if (arguments.size() == 1) {
            return new KvCommand(Operation.GET, arguments);
        }
        Parsed options = parseOptions("getex", arguments.subList(1, arguments.size()), Set.of("PERSIST"));
        return KvCommand.of(Operation.GETEX, arguments.get(0), bytesOf(options.bits), bytesOf(options.millis));
    }

    /** Parses a time option and the allowed flags. An option may repeat, but it may not contradict another one. */
    private static Parsed parseOptions(String command, List<byte[]> words, Set<String> flags)
            throws InvalidArgumentException {
        long bits = 0;
        String deadlineOption = "";
        byte[] time = null;
        for (Iterator<byte[]> rest = words.iterator(); rest.hasNext(); ) {
            String word = keyword(rest.next());
            boolean takesTime = TIME_OPTIONS.contains(word);
            if (takesTime ? !rest.hasNext() : !flags.contains(word)) {
                throw InvalidArgumentException.syntax();
            }
            if (takesTime || word.equals("KEEPTTL") || word.equals("PERSIST")) {
                if (!deadlineOption.isEmpty() && !deadlineOption.equals(word)) {
                    throw InvalidArgumentException.syntax();
                }
                deadlineOption = word;
            }
            if (takesTime) {
                time = rest.next();
                bits |= WriteOption.EXPIRES.bit();
            } else if (!word.equals("PERSIST")) {
                bits |= WriteOption.valueOf(word).bit();
            }
        }
        if (WriteOption.NX.isIn(bits) && WriteOption.XX.isIn(bits)) {
            throw InvalidArgumentException.syntax();
        }
        if (time == null) {
            return new Parsed(bits, 0);
        }
        TimeFormat format = TimeFormat.valueOf(deadlineOption);
        return new Parsed(bits | format.bits(), format.positiveMillis(time, command));
    }

    /** Parses {@code EXPIRE}, {@code PEXPIRE}, {@code EXPIREAT} and {@code PEXPIREAT}. */
    static KvCommand expire(String command, TimeFormat format, List<byte[]> arguments) throws InvalidArgumentException {
        long bits = 0;
        for (byte[] option : arguments.subList(2, arguments.size())) {
            String word = keyword(option);
            if (!Set.of("NX", "XX", "GT", "LT").contains(word)) {
                throw new InvalidArgumentException("ERR Unsupported option " + text(option));
            }
            bits |= WriteOption.valueOf(word).bit();
        }
        if (WriteOption.NX.isIn(bits) && bits != WriteOption.NX.bit()) {
            throw new InvalidArgumentException("ERR NX and XX, GT or LT options at the same time are not compatible");
        }
        if (WriteOption.GT.isIn(bits) && WriteOption.LT.isIn(bits)) {
            throw new InvalidArgumentException("ERR GT and LT options at the same time are not compatible");
        }
        long millis = format.millis(parseInteger(arguments.get(1)), command);
        return KvCommand.of(Operation.EXPIRE, arguments.get(0), bytesOf(bits | format.bits()), bytesOf(millis));
    }

    static KvCommand decrementBy(List<byte[]> arguments) throws InvalidArgumentException {
        long decrement = parseInteger(arguments.get(1));
        if (decrement == Long.MIN_VALUE) {
            throw new InvalidArgumentException("ERR decrement would overflow");
        }
        return KvCommand.add(arguments.get(0), -decrement);
    }

    /** Parses {@code SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]}. */
    static KvCommand scan(List<byte[]> arguments) throws InvalidArgumentException {
        long cursor = parseCursor(arguments.get(0));
        long count = SCAN_COUNT_DEFAULT;
        byte[] pattern = {'*'};
        boolean includesStrings = true;
        for (int i = 1; i < arguments.size(); i += 2) {
            switch (i + 1 < arguments.size() ? keyword(arguments.get(i)) : "") {
                case "MATCH" -> pattern = checkPattern(arguments.get(i + 1));
                case "COUNT" -> count = parseInteger(arguments.get(i + 1));
                case "TYPE" -> includesStrings = keyword(arguments.get(i + 1)).equals("STRING");
                default -> throw InvalidArgumentException.syntax();
            }
            if (count < 1) {
                throw InvalidArgumentException.syntax();
            }
        }
        return includesStrings
                ? KvCommand.of(Operation.SCAN, bytesOf(cursor), bytesOf(count), pattern)
                : KvCommand.of(Operation.REPLY, ScanPage.reply(0, List.of()));
    }

    private static long parseCursor(byte[] argument) throws InvalidArgumentException {
        try {
            long cursor = Long.parseUnsignedLong(text(argument));
            return cursor < 0 ? Long.MAX_VALUE : cursor;
        } catch (NumberFormatException e) {
            throw new InvalidArgumentException("ERR invalid cursor");
        }
    }

    static byte[] checkPattern(byte[] argument) throws InvalidArgumentException {
        if (argument.length > KeyPattern.BYTES_MAX) {
            throw new InvalidArgumentException(
                    "ERR pattern is too large: " + argument.length + " bytes, the limit is " + KeyPattern.BYTES_MAX);
        }
        return argument;
    }

    static long parseInteger(byte[] argument) throws InvalidArgumentException {
        return Decimal.parse(text(argument))
                .orElseThrow(() -> new InvalidArgumentException("ERR value is not an integer or out of range"));
    }

    /** Returns a name or an option in upper case. */
    public static String keyword(byte[] argument) {
        return text(argument).toUpperCase(Locale.ROOT);
    }

    /** Decodes one character per byte, so that any input is valid. */
    public static String text(byte[] argument) {
        return new String(argument, StandardCharsets.ISO_8859_1);
    }

    private static InvalidArgumentException invalidTime(String command) {
        return new InvalidArgumentException("ERR invalid expire time in '" + command + "' command");
    }
}
