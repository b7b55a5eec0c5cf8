// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.paxos.examples.kv.resp.RespReply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Answers {@code COMMAND}, with which cluster clients find the keys of a command. The name of a {@code ONCE} client
 * counts as its key.
 *
 * @param isCluster whether the server has groups. Otherwise {@code COMMAND INFO} is empty, which tools accept
 */
record CommandDescriptions(Map<String, CommandDefinition> commands, boolean isCluster) {

    private static final byte[] NONE = RespReply.array(List.of());

    Action parse(List<byte[]> arguments) {
        List<String> texts = CommandTable.texts(arguments);
        String subcommand = texts.isEmpty() ? "INFO" : texts.get(0).toUpperCase(Locale.ROOT);
        Action wrongArity = new Action.Reject(CommandTable.wrongArity("COMMAND|" + subcommand));
        return switch (subcommand) {
            case "COUNT" -> texts.size() == 1 ? new Action.Answer(RespReply.integer(commands.size())) : wrongArity;
            case "INFO" ->
                new Action.Describe(client ->
                        describeAll(texts.size() > 1 ? texts.subList(1, texts.size()) : commands.keySet(), client));
            case "GETKEYS", "GETKEYSANDFLAGS" ->
                texts.size() == 1
                        ? wrongArity
                        : new Action.Answer(
                                keysOf(arguments.subList(1, arguments.size()), !subcommand.equals("GETKEYS")));
            case "DOCS", "LIST", "HELP" -> new Action.Answer(NONE);
            default -> HandshakeCommands.unknownSubcommand("COMMAND", texts);
        };
    }

    private byte[] keysOf(List<byte[]> call, boolean withFlags) {
        String name = OptionParser.keyword(call.get(0));
        CommandDefinition command = commands.get(name);
        if (command == null) {
            return RespReply.error("ERR Invalid command specified");
        }
        if (!hasKeys(name, command)) {
            return RespReply.error("ERR The command has no key arguments");
        }
        if (call.size() - 1 < command.argumentsMin() || call.size() - 1 > command.argumentsMax()) {
            return RespReply.error("ERR Invalid number of arguments specified for command");
        }
        List<byte[]> keys = new ArrayList<>();
        for (int i = 1; i < call.size(); i++) {
            if (i == 1 || command.kindOf(i - 1) == 'k') {
                byte[] key = RespReply.bulk(call.get(i));
                keys.add(withFlags ? RespReply.array(List.of(key, words(keyFlagsOf(name)))) : key);
            }
        }
        return RespReply.array(keys);
    }

    private static boolean hasKeys(String name, CommandDefinition command) {
        return command.layout().startsWith("k") || name.equals("ONCE");
    }

    private byte[] describeAll(Collection<String> names, ClientOptions client) {
        List<byte[]> descriptions = new ArrayList<>();
        for (String given : isCluster ? names : List.<String>of()) {
            String name = given.toUpperCase(Locale.ROOT);
            CommandDefinition command = commands.get(name);
            descriptions.add(command == null ? RespReply.bulk((byte[]) null) : describe(name, command, client));
        }
        return RespReply.array(descriptions);
    }

    private static byte[] describe(String name, CommandDefinition command, ClientOptions client) {
        boolean hasKeys = hasKeys(name, command);
        int firstKey = hasKeys ? 1 : 0;
        boolean repeats = command.layout().endsWith("*");
        int step = repeats ? command.layout().length() - 1 : firstKey;
        boolean hasFixedArity = command.argumentsMin() == command.argumentsMax();
        String flags = switch (CommandRights.of(name, List.of())) {
            case READ -> hasKeys ? "readonly" : "";
            case WRITE -> "write";
            case ADMIN -> name.startsWith("FLUSH") ? "write" : "admin";
        };
        return RespReply.array(List.of(
                RespReply.bulk(name.toLowerCase(Locale.ROOT)),
                RespReply.integer((hasFixedArity ? 1 : -1) * (command.argumentsMin() + 1L)),
                words(flags),
                RespReply.integer(firstKey),
                RespReply.integer(repeats ? -1 : firstKey),
                RespReply.integer(step),
                NONE, // ACL categories
                RespReply.array(tipsOf(name).stream().map(RespReply::bulk).toList()),
                hasKeys ? RespReply.array(List.of(keySpecification(name, repeats, step, client))) : NONE,
                NONE)); // subcommands
    }

    /** Some clients send a command to all masters only because of these tips. */
    private static List<String> tipsOf(String name) {
        return switch (name) {
            case "DBSIZE" -> List.of("request_policy:all_shards", "response_policy:agg_sum");
            case "KEYS" -> List.of("request_policy:all_shards", "nondeterministic_output_order");
            case "SCAN" -> List.of("nondeterministic_output", "request_policy:special", "response_policy:special");
            case "FLUSHALL", "FLUSHDB" -> List.of("request_policy:all_shards", "response_policy:all_succeeded");
            default -> List.of();
        };
    }

    private static byte[] keySpecification(String name, boolean repeats, int step, ClientOptions client) {
        List<byte[]> begin = List.of(RespReply.bulk("index"), RespReply.integer(1));
        List<byte[]> range = List.of(
                RespReply.bulk("lastkey"), RespReply.integer(repeats ? -1 : 0),
                RespReply.bulk("keystep"), RespReply.integer(step),
                RespReply.bulk("limit"), RespReply.integer(0));
        return client.encodeMap(List.of(
                RespReply.bulk("flags"), words(keyFlagsOf(name)),
                RespReply.bulk("begin_search"), search("index", begin, client),
                RespReply.bulk("find_keys"), search("range", range, client)));
    }

    private static byte[] search(String type, List<byte[]> fields, ClientOptions client) {
        return client.encodeMap(List.of(
                RespReply.bulk("type"), RespReply.bulk(type), RespReply.bulk("spec"), client.encodeMap(fields)));
    }

    /** Returns what the command may do to its keys, with any options, in the words of Redis. */
    private static String keyFlagsOf(String name) {
        return switch (name) {
            case "GET", "MGET", "TTL", "PTTL" -> "RO access";
            case "STRLEN", "EXISTS", "TYPE", "WATCH" -> "RO";
            case "DEL", "UNLINK" -> "RM delete";
            case "GETDEL" -> "RW access delete";
            case "SETEX", "PSETEX", "MSET" -> "OW update";
            case "SETNX", "MSETNX" -> "OW insert";
            case "APPEND" -> "RW insert";
            case "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT", "PERSIST" -> "RW update";
            default -> "RW access update";
        };
    }

    private static byte[] words(String text) {
        return RespReply.array(Stream.of(text.split(" ", -1))
                .filter(word -> !word.isEmpty())
                .map(RespReply::status)
                .toList());
    }
}
