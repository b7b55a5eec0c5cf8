// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import io.paxos.NodeStartException;
import io.paxos.internal.base.InvalidSettingException;
import io.paxos.internal.facade.StartFailures;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.boot.ExitCodeGenerator;

/** Rewrites the library's messages for a reader who configures it with properties. */
final class PropertyWording {
    /** The properties, by the names of the builders' settings. */
    private static final Map<String, String> PROPERTY_BY_SETTING = Map.ofEntries(
            Map.entry("cluster", "paxos.cluster"),
            Map.entry("node", "paxos.node"),
            Map.entry("voters", "paxos.voters"),
            Map.entry("hosts", "paxos.voters"),
            Map.entry("groups", "paxos.groups"),
            Map.entry("transport", "paxos.bind, paxos.peers"),
            Map.entry("directory", "paxos.directory"),
            Map.entry("autoJoin", "paxos.auto-join"),
            Map.entry("formatIfEmpty", "paxos.format"),
            Map.entry("join", "paxos.join"),
            Map.entry("tls", "paxos.tls-bundle, paxos.tls-certificate, paxos.tls-key, paxos.tls-ca"),
            Map.entry("secret", "paxos.secret, paxos.secret-file"),
            Map.entry("secretFile", "paxos.secret-file"),
            Map.entry("tlsMode", "paxos.tls-mode"),
            Map.entry("submitTimeout", "paxos.submit-timeout"),
            Map.entry("electionTimeout", "paxos.election-timeout"),
            Map.entry("onFailedCommand", "paxos.on-failed-command"),
            Map.entry("automaticReleaseMax", "paxos.automatic-release-max"));

    /** A call such as {@code join(true)}, with the server's flag if the message offers it as the alternative. */
    private static final Pattern CALL =
            Pattern.compile("(?:(?:--[a-z-]+ or )|(?:call ))?\\b([a-zA-Z]+)\\((true|WAIT|SKIP|STOP)\\)"
                    + "(?: on the builder| or --[a-z-]+(?: wait| skip| stop)?)?");

    /** The names that are no English words, and so can be replaced wherever they appear. */
    private static final Pattern NAME = Pattern.compile(
            "\\b(secretFile|tlsMode|submitTimeout|electionTimeout|onFailedCommand|automaticReleaseMax)\\b"
                    + "(\\(min, max\\))?");

    private static final Pattern SUBJECT = Pattern.compile("^([a-zA-Z]+)(?: host| port| n\\d+)*: ");

    private PropertyWording() {}

    /** Replaces the methods of the builders by the properties. */
    static String translate(String message) {
        String withoutCalls = CALL.matcher(message).replaceAll(call -> {
            String property = PROPERTY_BY_SETTING.get(call.group(1));
            String verb = call.group().startsWith("call ") ? "set " : "";
            return property == null
                    ? Matcher.quoteReplacement(call.group())
                    : verb + property + "=" + call.group(2).toLowerCase(Locale.ROOT);
        });
        return NAME.matcher(withoutCalls)
                .replaceAll(name -> PROPERTY_BY_SETTING.get(name.group(1)))
                .replace("call paxos.", "set paxos.")
                .replaceFirst("^heartbeat: ", "paxos.heartbeat: ")
                .replaceFirst("^secret: ", "paxos.secret: ")
                .replace("set secret or tls", "set paxos.secret or paxos.tls-bundle")
                .replace("remove secret or tls", "remove one")
                .replace("set bind", "set paxos.bind")
                .replace("set tls", "set paxos.tls-bundle")
                .replace("call heartbeat(interval) with", "set paxos.heartbeat to");
    }

    /** Removes the name of the builder's setting from the beginning of a message. */
    static String withoutSubject(String message) {
        return translate(SUBJECT.matcher(message).replaceFirst(""));
    }

    /** Runs a builder's last step, and {@linkplain #explain explains} its failure. */
    static <T> T explaining(Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException | NodeStartException failed) {
            throw explain(failed);
        }
    }

    /** If settings with properties have caused the failure, names these. Otherwise keeps its stack trace visible. */
    static RuntimeException explain(RuntimeException failed) {
        String message = translate(String.valueOf(failed.getMessage()));
        String names = settingsOf(failed).stream()
                .filter(PROPERTY_BY_SETTING::containsKey)
                .map(PROPERTY_BY_SETTING::get)
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        RuntimeException explained =
                names.isEmpty() ? failed : new PropertyException(message + ". See " + names, failed);
        return failed instanceof NodeStartException start && start.needsOperator()
                ? new LastingStartFailure(explained)
                : explained;
    }

    private static List<String> settingsOf(RuntimeException failed) {
        if (failed instanceof NodeStartException start) {
            return start.settings();
        }
        return failed instanceof InvalidSettingException invalid ? invalid.settings() : List.of();
    }

    /** Gives the process the exit code that tells its supervisor to wait for an operator. */
    private static final class LastingStartFailure extends RuntimeException implements ExitCodeGenerator {
        private static final long serialVersionUID = 1L;

        LastingStartFailure(RuntimeException cause) {
            super(cause.getMessage(), cause);
        }

        @Override
        public int getExitCode() {
            return StartFailures.EXIT_CODE;
        }
    }
}
