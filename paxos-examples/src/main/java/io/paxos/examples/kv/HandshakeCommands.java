// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.kv.resp.Decimal;
import io.paxos.examples.kv.resp.RespReply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Answers the commands that clients and tools send when they connect. */
final class HandshakeCommands {

    static final String NO_PASSWORDS = "ERR AUTH called, but this server has no users and no passwords";

    private static final byte[] OK = RespReply.status("OK");

    /** The number of arguments of {@code CLIENT}, by subcommand. */
    private static final Map<String, Integer> CLIENT_ARGUMENT_COUNTS =
            Map.of("SETNAME", 2, "GETNAME", 1, "ID", 1, "REPLY", 2);

    private final String version;
    private final Supplier<String> info;

    /**
     * The fixed values for {@code CONFIG GET}. They state in Redis's terms that a write is on disk before its reply.
     */
    private static final Map<String, String> SETTINGS =
            new TreeMap<>(Map.of("save", "", "appendonly", "yes", "appendfsync", "always", "databases", "1"));

    /**
     * Creates the commands of a server.
     *
     * @param version the server's version
     * @param info builds the text of {@code INFO} for each request
     */
    HandshakeCommands(String version, Supplier<String> info) {
        this.version = version;
        this.info = info;
    }

    /** Answers {@code HELLO [2|3 [SETNAME name]]}. After an error, the connection is unchanged. */
    byte[] answerHello(List<String> arguments, ClientOptions client) {
        if (!arguments.isEmpty() && !List.of("2", "3").contains(arguments.get(0))) {
            return Decimal.parse(arguments.get(0)).isPresent()
                    ? RespReply.error("NOPROTO unsupported protocol version")
                    : RespReply.error("ERR Protocol version is not an integer or out of range");
        }
        String name = client.name();
        for (int i = 1; i < arguments.size(); i += 2) {
            String option = arguments.get(i).toLowerCase(Locale.ROOT);
            if (option.equals("auth")) {
                return RespReply.error(NO_PASSWORDS);
            }
            if (!option.equals("setname") || i + 1 == arguments.size()) {
                return RespReply.error("ERR Syntax error in HELLO option '" + option + "'");
            }
            name = arguments.get(i + 1);
        }
        client.setName(name);
        if (!arguments.isEmpty()) {
            client.setResp3(arguments.get(0).equals("3"));
        }
        return client.encodeMap(List.of(
                RespReply.bulk("server"), RespReply.bulk("paxos-kv"),
                RespReply.bulk("version"), RespReply.bulk(version),
                RespReply.bulk("proto"), RespReply.integer(client.isResp3() ? 3 : 2),
                RespReply.bulk("id"), RespReply.integer(client.id()),
                RespReply.bulk("mode"), RespReply.bulk("standalone"),
                RespReply.bulk("role"), RespReply.bulk("master"),
                RespReply.bulk("modules"), RespReply.array(List.of())));
    }

    byte[] answerClient(List<String> arguments, ClientOptions client) {
        String subcommand = arguments.get(0).toUpperCase(Locale.ROOT);
        if (arguments.size() != CLIENT_ARGUMENT_COUNTS.getOrDefault(subcommand, arguments.size())) {
            return RespReply.error(CommandTable.wrongArity("client|" + subcommand));
        }
        return switch (subcommand) {
            case "SETNAME" -> {
                client.setName(arguments.get(1));
                yield OK;
            }
            case "GETNAME" ->
                RespReply.bulk(client.name().isEmpty() ? null : client.name().getBytes(StandardCharsets.ISO_8859_1));
            case "SETINFO" -> OK;
            case "ID" -> RespReply.integer(client.id());
            case "REPLY" -> setReplyMode(arguments.get(1), client);
            default -> unknownSubcommand("CLIENT", arguments);
        };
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

    byte[] answerConfig(List<String> arguments, ClientOptions client) {
        if (!arguments.get(0).equalsIgnoreCase("GET")) {
            return unknownSubcommand("CONFIG", arguments);
        }
        List<byte[]> namesAndValues = new ArrayList<>();
        for (Map.Entry<String, String> setting : SETTINGS.entrySet()) {
            boolean isRequested = arguments.stream()
                    .skip(1)
                    .anyMatch(name -> name.equals("*") || name.equalsIgnoreCase(setting.getKey()));
            if (isRequested) {
                namesAndValues.add(RespReply.bulk(setting.getKey()));
                namesAndValues.add(RespReply.bulk(setting.getValue()));
            }
        }
        return client.encodeMap(namesAndValues);
    }

    byte[] answerCommand(List<String> arguments, int commandCount) {
        boolean wantsCount = !arguments.isEmpty() && arguments.get(0).equalsIgnoreCase("COUNT");
        return wantsCount ? RespReply.integer(commandCount) : RespReply.array(List.of());
    }

    byte[] info(ClientOptions client) {
        return client.isResp3() ? RespReply.verbatim(info.get()) : RespReply.bulk(info.get());
    }

    private static byte[] unknownSubcommand(String command, List<String> arguments) {
        String name = arguments.get(0);
        return RespReply.error(
                "ERR unknown subcommand '" + name.substring(0, Math.min(name.length(), 128)) + "' of " + command);
    }
}
