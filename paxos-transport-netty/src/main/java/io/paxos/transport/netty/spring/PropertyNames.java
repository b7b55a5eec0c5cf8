// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Finds misspelt names of properties and environment variables. An ignored name could leave TLS off, for example. */
record PropertyNames(PaxosProperties properties) {
    /** {@code META-INF/spring-configuration-metadata.json} describes each of them. */
    static final List<String> ALL = List.of(
            "auto-start",
            "temporary",
            "cluster",
            "node",
            "peers",
            "voters",
            "directory",
            "auto-join",
            "format",
            "join",
            "groups",
            "bind",
            "advertise",
            "submit-timeout",
            "heartbeat",
            "election-timeout",
            "secret",
            "secret-file",
            "tls-bundle",
            "tls-ca",
            "tls-certificate",
            "tls-key",
            "tls-mode",
            "admin-host",
            "admin-port",
            "admin-secret",
            "admin-tls-bundle",
            "client-host",
            "client-port",
            "client-tls-bundle",
            "client-tls-optional",
            "client-open-to-all",
            "on-failed-command",
            "automatic-release-max",
            "exit-on-failure",
            "remote.addresses",
            "remote.cluster",
            "remote.timeout",
            "remote.trust",
            "remote.trust-file",
            "remote.tls-bundle",
            "remote.user",
            "remote.password");

    /**
     * A variable that begins with PAXOS_ and one of these must name a property. The list omits the beginnings that
     * applications of version 0.5.0 were free to use, as in PAXOS_CLIENT_ID.
     */
    private static final Pattern RESERVED =
            Pattern.compile("aut|clu|nod|vot|pee|dir|for|rej|joi|gro|tls|adm|onf|exi|clienttls|remotetls");

    /** The variables of the command-line tool, which may run in the same container. */
    private static final Pattern TOOL_VARIABLE = Pattern.compile("PAXOS_(KV_.*|USER|PASSWORD)");

    /** @param prefix the names to check, such as {@code paxos} */
    void rejectUnknown(String prefix) {
        Stream<String> misspelt = unknownVariables(prefix).stream()
                .filter(name ->
                        RESERVED.matcher(normalize(name).replace("_", "")).lookingAt());
        Stream.concat(writtenNames(prefix).filter(name -> !isKnown(name)), misspelt)
                .findFirst()
                .ifPresent(name -> {
                    boolean isRejoin = name.toString().matches("(?i)paxos[._]rejoin");
                    String advice = isRejoin
                            ? "no longer exists; use paxos.join, with an empty directory"
                            : "unknown; the properties are " + String.join(", ", ALL);
                    throw new PropertyException(name + ": " + advice, null);
                });
    }

    /** Returns the environment variables with the prefix that no property reads. The application itself may. */
    List<String> unknownVariables(String prefix) {
        return properties.sources().stream()
                .flatMap(source -> source instanceof SystemEnvironmentPropertySource system
                        ? Stream.of(system.getPropertyNames())
                        : Stream.empty())
                .filter(name -> name.startsWith(prefix.toUpperCase(Locale.ROOT).replace('.', '_') + "_"))
                .filter(name -> !isKnownVariable(name) && !isInPlaceholder(name))
                .sorted()
                .toList();
    }

    private static String normalize(String variable) {
        return variable.substring("PAXOS_".length())
                .toLowerCase(Locale.ROOT)
                .replace('-', '_')
                .replaceFirst("^(voters|peers|remote_addresses)(_n?\\d+_?|\\[\\d+])$", "$1");
    }

    private static boolean isKnownVariable(String variable) {
        String written = normalize(variable);
        return TOOL_VARIABLE.matcher(variable).matches()
                || variable.matches(".*_(SERVICE_(HOST|PORT.*)|PORT(_\\d.*)?)")
                || ALL.stream()
                        .map(name -> name.replace('.', '_'))
                        .anyMatch(name ->
                                written.equals(name.replace('-', '_')) || written.equals(name.replace("-", "")));
    }

    /** Returns whether a property uses the variable, as in {@code paxos.node=${PAXOS_NODE_ID}}. */
    private boolean isInPlaceholder(String variable) {
        var unresolved = new Binder(ConfigurationPropertySources.from(properties.sources()));
        return writtenNames("paxos")
                .map(name -> String.valueOf(
                        unresolved.bind(name.toString(), String.class).orElse("")))
                .anyMatch(value -> value.contains("${" + variable));
    }

    private static boolean isKnown(ConfigurationPropertyName name) {
        return name.toString().matches("paxos\\.((voters|peers|remote\\.addresses)\\[\\d+]|peers\\.n\\d+)")
                || ALL.stream()
                        .map(each -> ConfigurationPropertyName.of("paxos." + each))
                        .anyMatch(name::equals);
    }

    /** Leaves out the environment variables, because other programs may use the prefix too. */
    private Stream<ConfigurationPropertyName> writtenNames(String prefix) {
        return StreamSupport.stream(
                        ConfigurationPropertySources.from(properties.sources()).spliterator(), false)
                .filter(source -> !(source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource))
                .flatMap(source -> source instanceof IterableConfigurationPropertySource names ? names.stream() : null)
                .filter(ConfigurationPropertyName.of(prefix)::isAncestorOf);
    }
}
