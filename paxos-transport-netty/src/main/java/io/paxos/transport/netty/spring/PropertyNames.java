// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Finds misspelt names of properties and environment variables. An ignored name could leave TLS off, for example. */
record PropertyNames(Environment environment) {

    /** {@code META-INF/spring-configuration-metadata.json} describes each of them. */
    static final String ALL = "auto-start, cluster, node, voters, peers, directory, format, rejoin, join, groups"
            + ", tls-ca, tls-certificate, tls-key, tls-mode, admin-host, admin-port, admin-secret, on-failed-command"
            + ", automatic-release-max, exit-on-failure";

    void rejectUnknown() {
        Stream<String> variables = ((ConfigurableEnvironment) environment)
                .getPropertySources().stream()
                        .flatMap(source -> source instanceof SystemEnvironmentPropertySource system
                                ? Stream.of(system.getPropertyNames())
                                : null);
        Stream<String> misspelt = variables.filter(name -> isMisspelt(name) && !isInPlaceholder(name));
        Stream.concat(writtenNames().filter(name -> !isKnown(name)), misspelt)
                .findFirst()
                .ifPresent(name -> {
                    throw new PropertyException(name + ": unknown; the properties are " + ALL, null);
                });
    }

    /**
     * Returns whether an environment variable begins like a property, but is none. Other programs may use the prefix
     * too. For example, Kubernetes sets PAXOS_NODE_SERVICE_HOST for a service named paxos-node.
     */
    private static boolean isMisspelt(String variable) {
        if (!variable.startsWith("PAXOS_") || variable.matches(".*_(SERVICE_(HOST|PORT.*)|PORT(_\\d.*)?)")) {
            return false;
        }
        String written = variable.substring("PAXOS_".length())
                .toLowerCase(Locale.ROOT)
                .replaceFirst("^(voters|peers)(_\\d+_?|\\[\\d+])$", "$1")
                .replace('_', '-');
        List<String> known = List.of(ALL.split(", "));
        List<String> undashed = List.of(ALL.replace("-", "").split(", "));
        return !known.contains(written)
                && !undashed.contains(written)
                && undashed.stream().anyMatch(name -> written.replace("-", "").startsWith(name.substring(0, 3)));
    }

    /** Returns whether a property uses the variable, as in {@code paxos.node=${PAXOS_NODE_ID}}. */
    private boolean isInPlaceholder(String variable) {
        var unresolved = new Binder(ConfigurationPropertySources.get(environment));
        return writtenNames()
                .map(name -> String.valueOf(
                        unresolved.bind(name.toString(), String.class).orElse("")))
                .anyMatch(value -> value.contains("${" + variable));
    }

    private static boolean isKnown(ConfigurationPropertyName name) {
        Stream<String> known = Stream.of(ALL.split(", ")).map(each -> "paxos." + each);
        return name.toString().matches("paxos\\.(voters|peers)\\[\\d+]")
                || known.map(ConfigurationPropertyName::of).anyMatch(name::equals);
    }

    /** Leaves out the environment variables, because other programs may use the prefix too. */
    private Stream<ConfigurationPropertyName> writtenNames() {
        return StreamSupport.stream(
                        ConfigurationPropertySources.get(environment).spliterator(), false)
                .filter(source -> !(source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource))
                .flatMap(source -> source instanceof IterableConfigurationPropertySource names ? names.stream() : null)
                .filter(ConfigurationPropertyName.of("paxos")::isAncestorOf);
    }
}
