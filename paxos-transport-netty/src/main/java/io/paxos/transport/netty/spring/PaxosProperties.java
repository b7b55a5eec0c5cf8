// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import static io.paxos.internal.base.Checks.checkArgument;
import static java.util.function.Function.identity;
import static org.springframework.core.NestedExceptionUtils.getMostSpecificCause;

import io.paxos.internal.base.PlainText;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.connect.ServiceLinks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Reads the {@code paxos.*} properties. It ignores white space around a value, such as the line end of a file. An empty
 * value counts as not set. Each failure is a {@link PropertyException}.
 */
final class PaxosProperties {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^}]+}");

    private final Environment environment;
    private final List<PropertySource<?>> sources;
    private final Binder binder;
    private final Binder verbatim;

    PaxosProperties(Environment environment) {
        this.environment = environment;
        this.sources = ((ConfigurableEnvironment) environment)
                .getPropertySources().stream()
                        .<PropertySource<?>>map(PaxosProperties::withoutServiceLinks)
                        .toList();
        var named = ConfigurationPropertySources.from(asMutable(sources));
        var placeholders = new PropertySourcesPlaceholdersResolver(environment);
        this.verbatim = new Binder(named, placeholders);
        this.binder = new Binder(named, value -> trimmed(placeholders.resolvePlaceholders(value)));
    }

    private static Object trimmed(Object value) {
        return value instanceof CharSequence text ? PlainText.trim(text.toString()) : value;
    }

    private static MutablePropertySources asMutable(List<PropertySource<?>> sources) {
        var mutable = new MutablePropertySources();
        sources.forEach(mutable::addLast);
        return mutable;
    }

    private static PropertySource<?> withoutServiceLinks(PropertySource<?> source) {
        if (!(source instanceof SystemEnvironmentPropertySource system)) {
            return source;
        }
        Map<String, Object> variables = new HashMap<>(system.getSource());
        boolean hadLinks = variables
                .entrySet()
                .removeIf(each ->
                        each.getKey().startsWith("PAXOS_") && ServiceLinks.isLink(each.getKey(), "" + each.getValue()));
        return hadLinks ? new SystemEnvironmentPropertySource(source.getName(), variables) : source;
    }

    /** Returns the application's property sources, without the variables that Kubernetes sets for Services. */
    MutablePropertySources sources() {
        return asMutable(sources);
    }

    /** Needs an explicit setting, because an application may use the other properties to start its own node. */
    boolean startsServer() {
        return find("auto-start", Boolean.class, identity()).orElseGet(this::isTemporary);
    }

    /** Returns whether the application names a cluster, but has not decided who starts the node. */
    boolean lacksAutoStart() {
        return environment.containsProperty("paxos.cluster") && !isSet("auto-start") && !isTemporary();
    }

    boolean isTemporary() {
        return isOn("temporary");
    }

    /** Passes the value, if there is one, to a parser or a setter. That may throw IllegalArgumentException. */
    <T, R> Optional<R> find(String name, Class<T> type, Function<T, R> use) {
        return naming(name, type, () -> {
            String text = requireResolved(
                    name, binder.bind("paxos." + name, String.class).orElse(""));
            checkArgument(type != Duration.class || !text.matches("\\d+"), "it needs a unit, such as 500ms or 5s");
            return text.isBlank()
                    ? Optional.empty()
                    : Optional.of(use.apply(binder.bind("paxos." + name, type).get()));
        });
    }

    /** Spring's binder keeps a placeholder that it cannot resolve. That text would become a path or a password. */
    private static String requireResolved(String name, String text) {
        Matcher placeholder = PLACEHOLDER.matcher(text);
        if (placeholder.find()) {
            boolean isSecret = name.endsWith("password") || name.endsWith("secret");
            String shown = isSecret ? "a placeholder" : FailureText.printable(placeholder.group());
            throw new IllegalArgumentException("it refers to " + shown + ", which is not set");
        }
        return text;
    }

    private static <R> R naming(String name, Class<?> type, Supplier<R> step) {
        try {
            return step.get();
        } catch (BindException | IllegalArgumentException wrong) {
            Throwable reason = wrong instanceof BindException ? getMostSpecificCause(wrong) : wrong;
            String problem = String.valueOf(reason.getMessage());
            problem +=
                    type.isEnum() && wrong instanceof BindException ? "; use " + List.of(type.getEnumConstants()) : "";
            throw new PropertyException("paxos." + name + ": " + PropertyWording.withoutSubject(problem), wrong);
        }
    }

    <T, R> R require(String name, Class<T> type, Function<T, R> use) {
        return find(name, type, use).orElseThrow(() -> missing(name));
    }

    /** Keeps the white space, which the node refuses. Without it, the path could name another, empty directory. */
    Path requireDirectory() {
        return require(
                "directory",
                String.class,
                trimmed -> PropertyPaths.parseDirectory(
                        verbatim.bind("paxos.directory", String.class).get()));
    }

    /** Refuses properties that replace each other. */
    void requireAtMostOne(String... names) {
        List<String> set = Stream.of(names)
                .filter(this::isSet)
                .map(name -> "paxos." + name)
                .toList();
        if (set.size() > 1) {
            throw new PropertyException(String.join(", ", set) + ": they replace each other; set only one", null);
        }
    }

    private static PropertyException missing(String name) {
        return new PropertyException("paxos." + name + ": missing", null);
    }

    boolean isSet(String name) {
        return find(name, String.class, identity()).isPresent();
    }

    boolean isOn(String name) {
        return find(name, Boolean.class, identity()).orElse(false);
    }

    /** Like {@link #find}, for a number that {@code false} turns off. */
    <R> Optional<R> findNumber(String name, Function<Integer, R> use) {
        boolean isOff = find(name, String.class, "false"::equalsIgnoreCase).orElse(false);
        return isOff ? Optional.empty() : find(name, Integer.class, use);
    }

    /** Passes the entries of a list, or of one string with commas, as one string with commas. */
    <R> Optional<R> findList(String name, Function<String, R> use) {
        return naming(name, String.class, () -> {
            String list = String.join(
                    ",", binder.bind("paxos." + name, String[].class).orElse(new String[0]));
            return list.replace(',', ' ').isBlank()
                    ? Optional.empty()
                    : Optional.of(use.apply(requireResolved(name, list)));
        });
    }

    /** Like {@link #findList}, for {@code paxos.peers}. That may also be a map, as in {@code paxos.peers.n1}. */
    <R> R peers(Function<String, R> use) {
        return findList("peers", use).orElseGet(() -> {
            String list = naming("peers", Map.class, this::peersOfMap);
            if (list.isEmpty()) {
                throw missing("peers");
            }
            return naming("peers", Map.class, () -> use.apply(requireResolved("peers", list)));
        });
    }

    private String peersOfMap() {
        return binder
                .bind("paxos.peers", Bindable.mapOf(String.class, String.class))
                .orElse(Map.of())
                .entrySet()
                .stream()
                .filter(peer -> !peer.getValue().isBlank())
                .map(peer -> peer.getKey() + "=" + peer.getValue())
                .collect(Collectors.joining(","));
    }

    /** Reads a path, also in Spring's notation with {@code file:} or {@code classpath:}. */
    Optional<Path> findPath(String name) {
        return find(name, String.class, PropertyPaths::parse);
    }

    Path requirePath(String name) {
        return findPath(name).orElseThrow(() -> missing(name));
    }
}
