// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.paxos.examples.kv.InfoPage;
import io.paxos.examples.kv.cluster.ClusterCommands;
import io.paxos.examples.kv.resp.Decimal;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KeyPattern;
import io.paxos.examples.kv.store.MatchBudget;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the commands that clients and tools send when they connect.
 *
 * @param version the server's version
 * @param info builds the text of {@code INFO} for each request
 * @param cluster null if the server has one log
 */
public record HandshakeCommands(
        String version, Supplier<String> info, @Nullable ClusterCommands cluster) {

    private static final byte[] OK = RespReply.status("OK");
    private static final byte[] INVALID_NAME = notOneWord("Client names");

    /** The number of arguments of {@code CLIENT}, by subcommand. */
    private static final Map<String, Integer> CLIENT_ARGUMENT_COUNTS =
            Map.of("SETNAME", 2, "GETNAME", 1, "ID", 1, "REPLY", 2, "SETINFO", 3);

    /**
     * The fixed values for {@code CONFIG GET}. They state in Redis's terms that a write is on disk before its reply.
     */
    private static final Map<String, String> SETTINGS =
            new TreeMap<>(Map.of("save", "", "appendonly", "yes", "appendfsync", "always", "databases", "1"));

    /** Answers {@code HELLO [2|3 [AUTH user password] [SETNAME name]]}. After an error, the connection is unchanged. */
    byte[] answerHello(List<String> arguments, ClientOptions client) {
        if (!arguments.isEmpty() && !List.of("2", "3").contains(arguments.get(0))) {
            return Decimal.parse(arguments.get(0)).isPresent()
                    ? RespReply.error("NOPROTO unsupported protocol version")
                    : RespReply.error("ERR Protocol version is not an integer or out of range");
        }
        String name = client.name;
        List<String> credentials = List.of();
        int i = 1;
        while (i < arguments.size()) {
            String option = arguments.get(i);
            if (option.equalsIgnoreCase("AUTH") && i + 2 < arguments.size()) {
                credentials = arguments.subList(i + 1, i + 3);
                i += 3;
            } else if (option.equalsIgnoreCase("SETNAME") && i + 1 < arguments.size()) {
                name = arguments.get(i + 1);
                i += 2;
            } else {
                boolean mayBePassword =
                        (client.login.hasUsers() || !credentials.isEmpty()) && !option.matches("(?i)AUTH|SETNAME");
                String shown = mayBePassword ? "..." : option;
                return RespReply.error("ERR Syntax error in HELLO option '" + shown + "'");
            }
        }
        if (!isOneWord(name)) {
            return INVALID_NAME;
        }
        String error = credentials.isEmpty() ? null : client.login.logIn(credentials.get(0), credentials.get(1));
        if (error != null || !client.login.isLoggedIn()) {
            return RespReply.error(Objects.requireNonNullElse(error, RedisLogin.NOT_LOGGED_IN));
        }
        client.name = name;
        if (!arguments.isEmpty()) {
            client.resp3 = arguments.get(0).equals("3");
        }
        return client.encodeMap(List.of(
                RespReply.bulk("server"), RespReply.bulk("paxos-kv"),
                RespReply.bulk("version"), RespReply.bulk(version),
                RespReply.bulk("proto"), RespReply.integer(client.resp3 ? 3 : 2),
                RespReply.bulk("id"), RespReply.integer(client.id),
                RespReply.bulk("mode"), RespReply.bulk(cluster == null ? "standalone" : "cluster"),
                RespReply.bulk("role"), RespReply.bulk("master"),
                RespReply.bulk("modules"), RespReply.array(List.of())));
    }

    /** Translates {@code ACL WHOAMI}. */
    Action parseAcl(List<String> arguments) {
        if (!arguments.get(0).equalsIgnoreCase("WHOAMI")) {
            return unknownSubcommand("ACL", arguments);
        }
        return arguments.size() == 1
                ? new Action.Describe(client -> RespReply.bulk(client.login.user()))
                : wrongArity("ACL", arguments);
    }

    /** Translates {@code CLIENT subcommand ...}. */
    Action parseClient(List<String> arguments) {
        String subcommand = arguments.get(0).toUpperCase(Locale.ROOT);
        if (arguments.size() != CLIENT_ARGUMENT_COUNTS.getOrDefault(subcommand, arguments.size())) {
            return wrongArity("CLIENT", arguments);
        }
        return switch (subcommand) {
            case "SETNAME" -> new Action.Local(client -> setName(arguments.get(1), client));
            case "GETNAME" ->
                new Action.Local(client -> RespReply.bulk(client.name.isEmpty() ? null : bytesOf(client.name)));
            case "SETINFO" -> new Action.Local(client -> checkLibraryInfo(arguments.get(1), arguments.get(2)));
            case "ID" -> new Action.Local(client -> RespReply.integer(client.id));
            case "REPLY" -> new Action.Local(client -> setReplyMode(arguments.get(1), client));
            default -> unknownSubcommand("CLIENT", arguments);
        };
    }

    private static byte[] setName(String name, ClientOptions client) {
        if (!isOneWord(name)) {
            return INVALID_NAME;
        }
        client.name = name;
        return OK;
    }

    /** Answers {@code CLIENT SETINFO}. The server does not store the value, because no command reports it. */
    private static byte[] checkLibraryInfo(String attribute, String value) {
        if (!attribute.equalsIgnoreCase("LIB-NAME") && !attribute.equalsIgnoreCase("LIB-VER")) {
            return RespReply.error("ERR Unrecognized option '" + attribute + "'");
        }
        return isOneWord(value) ? OK : notOneWord(attribute);
    }

    private static byte[] setReplyMode(String mode, ClientOptions client) {
        switch (mode.toUpperCase(Locale.ROOT)) {
            case "ON" -> client.setRepliesOff(false);
            case "OFF" -> client.setRepliesOff(true);
            case "SKIP" -> client.skipNextReply();
            default -> {
                return InvalidArgumentException.syntax().reply();
            }
        }
        return OK;
    }

    /** Translates {@code CONFIG GET pattern...}. */
    Action parseConfig(List<String> arguments) {
        if (!arguments.get(0).equalsIgnoreCase("GET")) {
            return unknownSubcommand("CONFIG", arguments);
        }
        return arguments.size() == 1
                ? wrongArity("CONFIG", arguments)
                : new Action.Describe(client -> getSettings(arguments.subList(1, arguments.size()), client));
    }

    private static byte[] getSettings(List<String> patterns, ClientOptions client) {
        MatchBudget budget = new MatchBudget();
        List<byte[]> namesAndValues = new ArrayList<>();
        SETTINGS.forEach((name, value) -> patterns.stream()
                .filter(pattern -> KeyPattern.matches(bytesOf(pattern.toLowerCase(Locale.ROOT)), bytesOf(name), budget))
                .findFirst()
                .ifPresent(pattern -> {
                    // Redis repeats an exact name in the client's spelling.
                    namesAndValues.add(RespReply.bulk(pattern.equalsIgnoreCase(name) ? pattern : name));
                    namesAndValues.add(RespReply.bulk(value));
                }));
        return budget.isExhausted() ? MatchBudget.EXHAUSTED : client.encodeMap(namesAndValues);
    }

    byte[] answerInfo(ClientOptions client) {
        RedisLogin login = client.login;
        return client.encodeText(login.isLimited() ? InfoPage.limit(info.get(), login.right()) : info.get());
    }

    public static Action unknownSubcommand(String command, List<String> arguments) {
        String name = arguments.get(0);
        return new Action.Reject(
                "ERR unknown subcommand '" + name.substring(0, Math.min(name.length(), 128)) + "' of " + command);
    }

    private static Action wrongArity(String command, List<String> arguments) {
        return new Action.Reject(CommandTable.wrongArity(command + "|" + arguments.get(0)));
    }

    /** Whether the text consists of printable ASCII characters other than the space. */
    private static boolean isOneWord(String text) {
        return text.chars().allMatch(c -> c >= '!' && c <= '~');
    }

    private static byte[] notOneWord(String subject) {
        return RespReply.error("ERR " + subject + " cannot contain spaces, newlines or special characters.");
    }

    private static byte[] bytesOf(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
