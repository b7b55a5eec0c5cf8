// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import static io.paxos.examples.kv.redis.OptionParser.keyword;
import static io.paxos.examples.kv.redis.OptionParser.text;

import io.paxos.ReadLevel;
import io.paxos.examples.kv.cluster.RedisLayout;
import io.paxos.examples.kv.node.OnceCommand;
import io.paxos.examples.kv.redis.CommandDefinition.ActionParser;
import io.paxos.examples.kv.redis.OptionParser.TimeFormat;
import io.paxos.examples.kv.resp.Decimal;
import io.paxos.examples.kv.resp.FixedErrors;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.internal.session.SessionUser;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.operator.MemberRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Translates a request into an {@link Action}, and checks its arity and limits. The translation has no side effects, so
 * an enclosing {@link MultiBlock} or {@link OnceCommand ONCE} can still refuse the action. The table is immutable and
 * thread-safe.
 */
public final class CommandTable {

    private interface CommandParser {
        KvCommand parse(List<byte[]> arguments) throws InvalidArgumentException;
    }

    private static final int UNLIMITED = Integer.MAX_VALUE;
    private static final long AGE_MILLIS_MAX = 86_400_000;
    private static final byte[] OK = RespReply.status("OK");
    private static final byte[] SYNTAX_ERROR = InvalidArgumentException.syntax().reply();
    private static final Action ONCE_NEEDS_A_WRITE =
            new Action.Reject("ERR ONCE takes one command that writes, such as SET or INCR");

    private final Map<String, CommandDefinition> entries = new LinkedHashMap<>();
    private final int valueBytesMax;

    /**
     * Creates the table of a server.
     *
     * @param handshake answers the commands that clients send when they connect
     * @param saves answers the commands about snapshots
     * @param valueBytesMax maximum length of a value, in bytes
     */
    public CommandTable(HandshakeCommands handshake, Saves saves, int valueBytesMax) {
        this.valueBytesMax = valueBytesMax;
        defineStringCommands();
        defineKeyCommands();
        for (Action.Control control : Action.Control.values()) {
            define(control.name(), 0, 0, a -> control);
        }
        ActionParser watch = a -> new Action.Watch(new KvCommand(Operation.WATCH, a), new AtomicLongArray(a.size()));
        entries.put("WATCH", new CommandDefinition(1, UNLIMITED, "k*", watch));
        define("ONCE", 3, UNLIMITED, this::parseOnce);
        define("PING", 0, UNLIMITED, CommandTable::parsePing);
        define("ECHO", 1, 1, a -> new Action.Answer(RespReply.bulk(a.get(0))));
        define("QUIT", 0, UNLIMITED, a -> new Action.Answer(OK, true));
        define("SELECT", 1, 1, a -> parseSelect(a.get(0)));
        define("AUTH", 1, UNLIMITED, a -> new Action.Answer(RespReply.error(RedisLogin.NO_PASSWORDS)));
        define("ACL", 1, UNLIMITED, a -> handshake.parseAcl(texts(a)));
        define("HELLO", 0, UNLIMITED, a -> new Action.Local(client -> handshake.answerHello(texts(a), client)));
        define("CLIENT", 1, UNLIMITED, a -> handshake.parseClient(texts(a)));
        define("CONFIG", 1, UNLIMITED, a -> handshake.parseConfig(texts(a)));
        define("COMMAND", 0, UNLIMITED, new CommandDescriptions(entries, handshake.cluster() != null)::parse);
        define("INFO", 0, UNLIMITED, a -> new Action.Describe(handshake::answerInfo));
        define("READONLY", 0, 2, CommandTable::parseReadOnly);
        define("READWRITE", 0, 0, a -> new Action.SetReadLevel(ReadLevel.LINEARIZABLE));
        define("MEMBER", 1, UNLIMITED, CommandTable::parseMember);
        define("HOST", 1, UNLIMITED, a -> RedisLayout.parseHost(texts(a)));
        define("GROUP", 1, UNLIMITED, a -> RedisLayout.parseGroup(texts(a)));
        define("TRANSACTION", 1, UNLIMITED, a -> RedisLayout.parseTransaction(texts(a)));
        define("FAILOVER", 0, 2, CommandTable::parseFailover);
        define("BGSAVE", 0, UNLIMITED, a -> parseBgsave(a, saves));
        define("LASTSAVE", 0, 0, a -> new Action.Describe(client -> saves.answerLastsave()));
        if (handshake.cluster() != null) {
            define("CLUSTER", 1, UNLIMITED, handshake.cluster()::parse);
            define("ASKING", 0, 0, a -> new Action.Answer(OK)); // without effect, because a split never sends ASK
        }
    }

    private void defineStringCommands() {
        byte[] valueLimit = KvCommand.bytesOf(valueBytesMax);
        define("GET", 1, 1, "k", Operation.GET);
        define("MGET", 1, UNLIMITED, "k*", Operation.MGET);
        define("STRLEN", 1, 1, "k", Operation.STRLEN);
        define("GETDEL", 1, 1, "k", Operation.GETDEL);
        define("GETEX", 1, UNLIMITED, "k", OptionParser::getAndExpire);
        define("GETSET", 2, 2, "kv", OptionParser::getAndSet);
        define("SET", 2, UNLIMITED, "kv", OptionParser::set);
        define("SETNX", 2, 2, "kv", Operation.MSETNX);
        define("SETEX", 3, 3, "k-v", a -> OptionParser.setExpiring("setex", TimeFormat.EX, a));
        define("PSETEX", 3, 3, "k-v", a -> OptionParser.setExpiring("psetex", TimeFormat.PX, a));
        define("MSET", 2, UNLIMITED, "kv*", a -> parsePairs(Operation.MSET, a));
        define("MSETNX", 2, UNLIMITED, "kv*", a -> parsePairs(Operation.MSETNX, a));
        define("APPEND", 2, 2, "kv", a -> KvCommand.of(Operation.APPEND, a.get(0), a.get(1), valueLimit));
        define("CAS", 3, 3, "kvv", Operation.CAS);
        define("INCR", 1, 1, "k", a -> KvCommand.add(a.get(0), 1));
        define("DECR", 1, 1, "k", a -> KvCommand.add(a.get(0), -1));
        define("INCRBY", 2, 2, "k", a -> KvCommand.add(a.get(0), OptionParser.parseInteger(a.get(1))));
        define("DECRBY", 2, 2, "k", OptionParser::decrementBy);
    }

    private void defineKeyCommands() {
        define("DEL", 1, UNLIMITED, "k*", Operation.DEL);
        define("UNLINK", 1, UNLIMITED, "k*", Operation.DEL);
        define("EXISTS", 1, UNLIMITED, "k*", Operation.EXISTS);
        define("TYPE", 1, 1, "k", Operation.TYPE);
        define("DBSIZE", 0, 0, "", Operation.DBSIZE);
        define("KEYS", 1, 1, "", a -> KvCommand.of(Operation.KEYS, OptionParser.checkPattern(a.get(0))));
        define("SCAN", 1, UNLIMITED, "", OptionParser::scan);
        define("FLUSHALL", 0, UNLIMITED, CommandTable::parseFlush);
        define("FLUSHDB", 0, UNLIMITED, CommandTable::parseFlush);
        define("EXPIRE", 2, UNLIMITED, "k", a -> OptionParser.expire("expire", TimeFormat.EX, a));
        define("PEXPIRE", 2, UNLIMITED, "k", a -> OptionParser.expire("pexpire", TimeFormat.PX, a));
        define("EXPIREAT", 2, UNLIMITED, "k", a -> OptionParser.expire("expireat", TimeFormat.EXAT, a));
        define("PEXPIREAT", 2, UNLIMITED, "k", a -> OptionParser.expire("pexpireat", TimeFormat.PXAT, a));
        define("PERSIST", 1, 1, "k", Operation.PERSIST);
        define("TTL", 1, 1, "k", Operation.TTL);
        define("PTTL", 1, 1, "k", Operation.PTTL);
    }

    private void define(String name, int argumentsMin, int argumentsMax, ActionParser parser) {
        entries.put(name, new CommandDefinition(argumentsMin, argumentsMax, "", parser));
    }

    private void define(String name, int argumentsMin, int argumentsMax, String layout, Operation operation) {
        define(name, argumentsMin, argumentsMax, layout, arguments -> new KvCommand(operation, arguments));
    }

    private void define(String name, int argumentsMin, int argumentsMax, String layout, CommandParser commandParser) {
        entries.put(name, new CommandDefinition(argumentsMin, argumentsMax, layout, arguments -> {
            KvCommand command = commandParser.parse(arguments);
            return command.operation().isRead() ? new Action.Read(command) : new Action.Submit(command);
        }));
    }

    /** Returns the names of all commands. */
    public Set<String> names() {
        return Set.copyOf(entries.keySet());
    }

    boolean has(String name) {
        return entries.containsKey(name);
    }

    /** Translates a request: a command name and its arguments. */
    public Action interpret(List<byte[]> call) {
        String name = keyword(call.get(0));
        // A command would have to copy a sublist.
        List<byte[]> arguments = call.size() == 2 ? List.of(call.get(1)) : call.subList(1, call.size());
        CommandDefinition entry = entries.get(name);
        if (entry == null) {
            return isHttp(name)
                    ? new Action.Answer(RespReply.error("ERR this is not an HTTP server"), true)
                    : new Action.Reject(unknownCommandError(call), true);
        }
        if (arguments.size() < entry.argumentsMin() || arguments.size() > entry.argumentsMax()) {
            return new Action.Reject(wrongArity(name));
        }
        for (int i = 0; i < arguments.size(); i++) {
            char kind = entry.kindOf(i);
            int limit = kind == 'k' ? KvCommand.KEY_BYTES_MAX : valueBytesMax;
            int length = arguments.get(i).length;
            if (kind != '-' && length > limit) {
                return new Action.Reject("ERR " + (kind == 'k' ? "key" : "value") + " is too large: " + length
                        + " bytes, the limit is " + limit);
            }
        }
        try {
            return entry.parser().parse(arguments);
        } catch (InvalidArgumentException e) {
            return new Action.Answer(e.reply());
        }
    }

    public static String wrongArity(String name) {
        return "ERR wrong number of arguments for '" + name.toLowerCase(Locale.ROOT) + "' command";
    }

    private static KvCommand parsePairs(Operation operation, List<byte[]> arguments) throws InvalidArgumentException {
        if (arguments.size() % 2 != 0) {
            throw new InvalidArgumentException(wrongArity(operation.name()));
        }
        if (operation == Operation.MSETNX && arguments.size() > KvCommand.ARGUMENTS_MAX) {
            throw new InvalidArgumentException("ERR too many arguments: MSETNX takes at most "
                    + KvCommand.ARGUMENTS_MAX / 2 + " pairs; use WATCH, EXISTS and MSET");
        }
        return new KvCommand(operation, arguments);
    }

    /** Translates {@code FLUSHALL [SYNC | ASYNC]}. The option has no effect. */
    private static Action parseFlush(List<byte[]> arguments) throws InvalidArgumentException {
        if (arguments.size() > 1
                || (arguments.size() == 1 && !keyword(arguments.get(0)).matches("A?SYNC"))) {
            throw InvalidArgumentException.syntax();
        }
        return new Action.Flush();
    }

    /** Translates {@code ONCE client sequence command}. */
    private Action parseOnce(List<byte[]> arguments) {
        String client = text(arguments.get(0));
        OptionalLong sequence = Decimal.parse(text(arguments.get(1)));
        if (client.isEmpty() || client.length() > OnceCommand.CLIENT_CHARS_MAX) {
            return new Action.Reject("ERR client name of " + client.length() + " bytes is outside the allowed range 1.."
                    + OnceCommand.CLIENT_CHARS_MAX);
        }
        if (sequence.isEmpty() || sequence.getAsLong() < 1 || sequence.getAsLong() > OnceCommand.SEQUENCE_MAX) {
            return new Action.Reject(
                    "ERR sequence is not an integer in the allowed range 1.." + OnceCommand.SEQUENCE_MAX);
        }
        List<byte[]> call = arguments.subList(2, arguments.size());
        Action action = text(call.get(0)).equalsIgnoreCase("ONCE") ? ONCE_NEEDS_A_WRITE : interpret(call);
        if (action instanceof Action.Submit submit) {
            return new Action.Once(
                    new OnceCommand(SessionUser.DEFAULT_NAME, client, sequence.getAsLong(), submit.command()));
        }
        if (action instanceof Action.Answer answer && !answer.close() && answer.reply()[0] == '-') {
            return new Action.Local(options -> answer.reply());
        }
        return action instanceof Action.Reject ? action : ONCE_NEEDS_A_WRITE;
    }

    /** Translates {@code FAILOVER [TO node]}, which only the leader accepts. */
    private static Action parseFailover(List<byte[]> arguments) {
        if (arguments.isEmpty()) {
            return new Action.TransferLeadership(null);
        }
        if (arguments.size() == 1 || !text(arguments.get(0)).equalsIgnoreCase("TO")) {
            return new Action.Answer(SYNTAX_ERROR);
        }
        try {
            return new Action.TransferLeadership(NodeId.parse(text(arguments.get(1))));
        } catch (IllegalArgumentException e) {
            return new Action.Answer(
                    RespReply.error("ERR '" + abbreviate(arguments.get(1)) + "' is not a node id such as n1"));
        }
    }

    /** Translates {@code READONLY [MAXAGE milliseconds]}. */
    private static Action parseReadOnly(List<byte[]> arguments) throws InvalidArgumentException {
        if (arguments.isEmpty()) {
            return new Action.SetReadLevel(ReadLevel.LOCAL);
        }
        if (arguments.size() == 1) {
            return new Action.Reject(wrongArity("READONLY"));
        }
        if (!keyword(arguments.get(0)).equals("MAXAGE")) {
            throw InvalidArgumentException.syntax();
        }
        long millis = OptionParser.parseInteger(arguments.get(1));
        if (millis < 1 || millis > AGE_MILLIS_MAX) {
            throw new InvalidArgumentException("ERR MAXAGE is outside the allowed range 1.." + AGE_MILLIS_MAX + " ms");
        }
        return new Action.SetReadLevel(ReadLevel.notOlderThan(Duration.ofMillis(millis)));
    }

    private static Action parseMember(List<byte[]> arguments) {
        if (keyword(arguments.get(0)).equals("LIST")) {
            return arguments.size() == 1 ? new Action.ListMembers() : new Action.Reject(wrongArity("MEMBER|LIST"));
        }
        try {
            return new Action.ChangeMembers(MemberRequest.parse(texts(arguments)));
        } catch (IllegalArgumentException invalid) {
            return new Action.Reject("ERR INVALID " + invalid.getMessage());
        }
    }

    private static Action parseSelect(byte[] number) throws InvalidArgumentException {
        if (OptionParser.parseInteger(number) != 0) {
            throw new InvalidArgumentException("ERR DB index is out of range");
        }
        return new Action.Answer(OK);
    }

    /** As in Redis, too many arguments do not abort a transaction. */
    private static Action parsePing(List<byte[]> arguments) throws InvalidArgumentException {
        if (arguments.size() > 1) {
            throw new InvalidArgumentException(wrongArity("PING"));
        }
        return new Action.Answer(arguments.isEmpty() ? RespReply.status("PONG") : RespReply.bulk(arguments.get(0)));
    }

    /** Translates {@code BGSAVE [SCHEDULE]}. The option has no effect. */
    private static Action parseBgsave(List<byte[]> arguments, Saves saves) throws InvalidArgumentException {
        if (arguments.size() > 1
                || (arguments.size() == 1 && !keyword(arguments.get(0)).equals("SCHEDULE"))) {
            throw InvalidArgumentException.syntax();
        }
        return new Action.Local(client -> saves.answerBgsave());
    }

    /**
     * Detects an HTTP request. A web page can make a browser send one to this port, with commands in its body. As in
     * Redis, the connection closes before the body is read.
     */
    static boolean isHttp(String name) {
        return name.equals("POST") || name.equals("HOST:");
    }

    private static String unknownCommandError(List<byte[]> call) {
        StringBuilder error = new StringBuilder(FixedErrors.UNKNOWN_COMMAND + " '")
                .append(abbreviate(call.get(0)))
                .append("', with args beginning with: ");
        for (byte[] argument : call.subList(1, call.size())) {
            if (error.length() > 256) {
                break;
            }
            error.append('\'').append(abbreviate(argument)).append("' ");
        }
        return error.toString();
    }

    private static String abbreviate(byte[] bytes) {
        return new String(bytes, 0, Math.min(bytes.length, 128), StandardCharsets.UTF_8);
    }

    public static List<String> texts(List<byte[]> arguments) {
        return arguments.stream().map(OptionParser::text).toList();
    }
}
