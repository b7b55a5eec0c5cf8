// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import static io.paxos.internal.base.Checks.checkArgument;
import static java.util.function.Function.identity;
import static org.springframework.core.NestedExceptionUtils.getMostSpecificCause;

import io.paxos.NodeStartException;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.AddressList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Reads the {@code paxos.*} properties. Each failure is a {@link PropertyException}. */
record PaxosProperties(Environment environment) {

    /** {@code META-INF/spring-configuration-metadata.json} describes each of them. */
    static final String NAMES = "auto-start, cluster, node, voters, peers, directory, format, rejoin, join, groups"
            + ", tls-ca, tls-certificate, tls-key, tls-mode, admin-host, admin-port, admin-secret, on-failed-command"
            + ", automatic-release-max, exit-on-failure";

    /** Needs an explicit setting, because an application may use the other properties to start its own node. */
    boolean startsServer() {
        Optional<Boolean> starts = find("auto-start", Boolean.class, identity());
        if (starts.isEmpty() && environment.containsProperty("paxos.cluster")) {
            LoggerFactory.getLogger(PaxosProperties.class)
                    .warn("paxos.auto-start: missing, so no node starts. Set it to false if your own code starts one");
        }
        return starts.orElse(false);
    }

    void rejectUnknownNames() {
        Stream<String> variables = ((ConfigurableEnvironment) environment)
                .getPropertySources().stream()
                        .flatMap(source -> source instanceof SystemEnvironmentPropertySource system
                                ? Stream.of(system.getPropertyNames())
                                : null);
        Stream<String> misspelt = variables.filter(name -> isMisspelt(name) && !isInPlaceholder(name));
        Stream.concat(writtenNames().filter(name -> !isKnown(name)), misspelt)
                .findFirst()
                .ifPresent(name -> {
                    throw new PropertyException(name + ": unknown; the properties are " + NAMES, null);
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
        String letters =
                variable.substring("PAXOS_".length()).replaceAll("[^A-Z]", "").toLowerCase(Locale.ROOT);
        List<String> known = List.of(NAMES.replace("-", "").split(", "));
        return !known.contains(letters) && known.stream().anyMatch(name -> letters.startsWith(name.substring(0, 3)));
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
        Stream<String> known = Stream.of(NAMES.split(", ")).map(each -> "paxos." + each);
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

    /** Passes the value, if there is one, to a parser or a setter. That may throw IllegalArgumentException. */
    <T, R> Optional<R> find(String name, Class<T> type, Function<T, R> use) {
        try {
            T value = Binder.get(environment).bind("paxos." + name, type).orElse(null);
            return Optional.ofNullable(value).map(use);
        } catch (BindException | IllegalArgumentException wrong) {
            String problem = String.valueOf(getMostSpecificCause(wrong).getMessage());
            problem +=
                    type.isEnum() && wrong instanceof BindException ? "; use " + List.of(type.getEnumConstants()) : "";
            throw new PropertyException("paxos." + name + ": " + problem.replaceFirst("^" + name + ": ", ""), wrong);
        }
    }

    <T, R> R require(String name, Class<T> type, Function<T, R> use) {
        return find(name, type, use).orElseThrow(() -> new PropertyException("paxos." + name + ": missing", null));
    }

    /** Accepts a list, or one string with commas. */
    <R> R peers(Function<String, R> use) {
        return require("peers", String[].class, list -> use.apply(String.join(",", list)));
    }

    boolean isOn(String name) {
        return find(name, Boolean.class, identity()).orElse(false);
    }

    /** Returns {@code paxos.node}. It is an id, or the host name of a peer, with or without its domain. */
    NodeId node() {
        Map<NodeId, Address> peers = peers(list -> AddressList.parseByNode("peers", list));
        return require("node", String.class, name -> name.matches("n?\\d+") ? NodeId.parse(name) : idOf(name, peers));
    }

    private static NodeId idOf(String host, Map<NodeId, Address> peers) {
        List<NodeId> found = peers.entrySet().stream()
                .filter(peer -> (peer.getValue().host() + ".").startsWith(host + "."))
                .map(Map.Entry::getKey)
                .toList();
        checkArgument(found.size() == 1, "'" + host + "' is no id such as n1, nor the host of one of paxos.peers");
        return found.get(0);
    }

    /** Runs a builder's last step. If it blames a setting that has a property, the message names that property. */
    static <T> T explaining(Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException | NodeStartException failed) {
            String original = String.valueOf(failed.getMessage());
            String message = original.replaceFirst("^(hosts|founding voters):", "voters:")
                    .replaceFirst("^tlsMode:", "paxos.tls-mode:")
                    .replace("automaticReleaseMax", "paxos.automatic-release-max")
                    .replaceFirst("^tls:", "paxos.tls-certificate, paxos.tls-key or paxos.tls-ca:")
                    .replaceFirst("^(cluster|node|voters|peers|directory|rejoin|join|groups)\\b", "paxos.$1")
                    .replaceFirst("^the transport cannot be opened", "paxos.peers: $0")
                    .replaceAll(
                            "(call )?formatIfEmpty\\(true\\)( on the builder, or PaxosNode.format once)?",
                            "set paxos.format=true")
                    .replaceAll("(call )?\\b(rejoin|join)\\(true\\)", "set paxos.$2=true");
            throw message.equals(original) ? failed : new PropertyException(message, failed);
        }
    }
}
