// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.HostBuilder;
import io.paxos.Internals;
import io.paxos.NodeBuilder;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.NettyClientEndpointBuilder;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import io.paxos.transport.netty.internal.client.ClientSettings;
import io.paxos.transport.netty.internal.endpoint.EndpointLimits;
import io.paxos.transport.netty.internal.member.TransportLimits;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares {@code docs/reference/configuration.md} with the five builders: methods, defaults and numeric ranges. */
@Tag("slow")
class ConfigurationPageTest {
    private static final int UNUSED_PORT = Ports.free();
    private static final Pattern QUANTITY = Pattern.compile("(-?[\\d,]+)(?: (\\w+))?");
    private static final Set<Class<?>> SCALARS = Set.of(boolean.class, int.class, long.class, Duration.class);

    /** Factors that convert to milliseconds or bytes. */
    private static final Map<String, Long> UNITS = Map.ofEntries(
            Map.entry("ms", 1L),
            Map.entry("s", 1_000L),
            Map.entry("min", 60_000L),
            Map.entry("h", 3_600_000L),
            Map.entry("day", 86_400_000L),
            Map.entry("days", 86_400_000L),
            Map.entry("KiB", 1L << 10),
            Map.entry("MiB", 1L << 20),
            Map.entry("GiB", 1L << 30),
            Map.entry("TiB", 1L << 40),
            Map.entry("PiB", 1L << 50));

    enum BuilderSection {
        NODE("Node"),
        HOST("Host"),
        TRANSPORT("Transport"),
        ENDPOINT("Client endpoint"),
        CLIENT("Client");

        private final String title;

        BuilderSection(String title) {
            this.title = title;
        }
    }

    private record SettingRow(String defaultValue, String range) {}

    @ParameterizedTest
    @EnumSource
    void pageListsExactlyTheMethodsOfTheBuilder(BuilderSection section) {
        assertEquals(
                new TreeSet<>(setters(section).map(Method::getName).toList()),
                rows(section).keySet());
    }

    @ParameterizedTest
    @EnumSource
    void settingTheListedDefaultChangesNothing(BuilderSection section) throws Throwable {
        Map<String, SettingRow> rows = rows(section);
        for (Method setter : scalarSetters(section)) {
            Object builder = newBuilder(section);
            String before = stateOf(builder);
            String listed = rows.get(setter.getName()).defaultValue();
            if (setter.getName().equals("leasedReads")) { // No argument turns leases off.
                assertTrue(before.contains("leases=" + listed), before);
            } else if (setter.getName().equals("sendBufferBytes")) { // Any argument fixes the size.
                assertEquals("follows the link", listed);
                assertTrue(before.contains("sendBufferBytes=262144, sendBufferBytesMax=16777216"), before);
            } else if (builder instanceof NettyTransportBuilder transport
                    && setter.getName().equals("frameBytesMax")) {
                assertEquals("follows the heap", listed);
                try (NettyTransport built = transport.build()) {
                    assertEquals(Math.min(65 << 20, Runtime.getRuntime().maxMemory() / 8), built.frameBytesMax());
                }
            } else if (setter.getName().equals("clockErrorMax")) { // Any argument declares an error.
                assertEquals("none", listed);
            } else if (setter.getName().equals("groups")) {
                assertEquals("required", listed);
                var refusal = assertThrows(IllegalArgumentException.class, hostWithoutGroups()::start);
                assertTrue(refusal.getMessage().contains("groups"), refusal::toString);
            } else if (setter.getName().equals("meteredGroupsMax")) { // Any argument fixes the number.
                assertEquals("automatic", listed);
            } else if (setter.getName().equals("dormantAfter")) { // Any argument also allows the fast restart.
                call(builder, setter, List.of(listed));
                assertEquals(before.replace("hasDormantAfter=false", "hasDormantAfter=true"), stateOf(builder));
            } else {
                call(builder, setter, List.of(listed.split(", ", -1)));
                assertEquals(before, stateOf(builder), "default of " + setter.getName());
            }
        }
    }

    /** The builders hold no value for these settings, because they derive one later. */
    @Test
    void theDerivedDefaultsOfTheNetworkAreListed() {
        int batchBytes = 1 << 20;
        assertListed(TransportLimits.defaultBudgetBytes(batchBytes), BuilderSection.TRANSPORT, "peerBudgetBytesMax");
        assertListed(EndpointLimits.defaultFrameBytesMax(batchBytes, null), BuilderSection.ENDPOINT, "frameBytesMax");
        assertListed(EndpointLimits.defaultCommandBytesMax(batchBytes), BuilderSection.ENDPOINT, "commandBytesMax");
        assertListed(ClientSettings.DEFAULT_COMMAND_BYTES_MAX, BuilderSection.CLIENT, "inFlightBytesMax");
    }

    private static void assertListed(long bytes, BuilderSection section, String setting) {
        assertEquals(bytes, parse(rows(section).get(setting).defaultValue()), setting);
    }

    @ParameterizedTest
    @EnumSource
    void valuesOutsideTheListedRangeAreRefused(BuilderSection section) {
        Map<String, SettingRow> rows = rows(section);
        for (Method setter : scalarSetters(section)) {
            SettingRow row = rows.get(setter.getName());
            String[] bounds = row.range().split(" to ", -1);
            for (int i = 0; i < bounds.length; i++) {
                if (QUANTITY.matcher(bounds[i]).matches()) {
                    List<String> values = Arrays.asList(row.defaultValue().split(", ", -1));
                    long outside = parse(bounds[i]) + (i == 0 ? -1 : 1);
                    values.set(i == 0 ? 0 : values.size() - 1, Long.toString(outside));
                    assertRefused(newBuilder(section), setter, values);
                }
            }
        }
    }

    private static void assertRefused(Object builder, Method setter, List<String> values) {
        var refusal = assertThrows(
                IllegalArgumentException.class,
                () -> {
                    call(builder, setter, values);
                    build(builder);
                },
                setter.getName() + values);
        assertTrue(refusal.getMessage().contains(setter.getName()), setter.getName() + ": " + refusal);
    }

    private static Map<String, SettingRow> rows(BuilderSection section) {
        Map<String, SettingRow> rows = new TreeMap<>();
        for (List<String> cells : MarkdownPage.read("docs/reference/configuration.md")
                .section(section.title)
                .codeRows()) {
            for (String name : MarkdownPage.findAll("`(\\w+)`", cells.get(0))) {
                rows.put(name, new SettingRow(cells.get(1), cells.get(2)));
            }
        }
        // The page lists only the preferred names, but their deprecated twins must keep the same defaults and ranges.
        setters(section)
                .filter(setter -> setter.isAnnotationPresent(Deprecated.class))
                .map(Method::getName)
                .forEach(twin -> {
                    String stem = twin.replace("Millis", "");
                    rows.put(twin, rows.getOrDefault(stem, rows.get(stem + "Timeout")));
                });
        return rows;
    }

    private static Stream<Method> setters(BuilderSection section) {
        Class<?> type = newBuilder(section).getClass();
        return Arrays.stream(type.getMethods())
                .filter(method -> method.getReturnType() == type
                        && Arrays.stream(method.getParameterTypes())
                                .noneMatch(each -> each.getName().contains(".internal.")));
    }

    private static List<Method> scalarSetters(BuilderSection section) {
        return setters(section)
                .filter(setter ->
                        setter.getParameterCount() > 0 && SCALARS.containsAll(List.of(setter.getParameterTypes())))
                .toList();
    }

    /** Returns a builder with only the required settings. */
    private static Object newBuilder(BuilderSection section) {
        return switch (section) {
            case NODE ->
                PaxosNode.builder()
                        .cluster("manual")
                        .node("n1")
                        .voters("n1")
                        .directory(Path.of("unused"))
                        .transport(new InProcessNetwork().transport(new NodeId(1)))
                        .stateMachine(entry -> entry.command());
            case HOST -> hostWithoutGroups().groups(1);
            case TRANSPORT -> NettyTransport.builder().bind("127.0.0.1", 0);
            case ENDPOINT -> NettyClientEndpoint.on("127.0.0.1", 0).gateway(unusedGateway());
            case CLIENT -> PaxosClient.builder().address("127.0.0.1", UNUSED_PORT);
        };
    }

    private static HostBuilder<StateMachine> hostWithoutGroups() {
        return PaxosHost.<StateMachine>builder(group -> Entry::command)
                .cluster("manual")
                .node("n1")
                .hosts("n1", "n2", "n3")
                .directory(Path.of("unused"))
                .transport(new InProcessNetwork().transport(new NodeId(1)));
    }

    private static SessionGateway unusedGateway() {
        return (SessionGateway) Proxy.newProxyInstance(
                SessionGateway.class.getClassLoader(),
                new Class<?>[] {SessionGateway.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("commandBytesMax")) { // The defaults follow from it.
                        return 1 << 20;
                    }
                    throw new AssertionError("the endpoint accepted its settings");
                });
    }

    private static void build(Object builder) throws IOException {
        switch (builder) {
            case NodeBuilder node -> Internals.check(node);
            case HostBuilder<?> host -> host.start().close();
            case NettyTransportBuilder transport -> transport.build().close();
            case NettyClientEndpointBuilder endpoint -> endpoint.start().close();
            default -> ((PaxosClientBuilder) builder).connect().close();
        }
    }

    private static String stateOf(Object builder) throws IllegalAccessException {
        if (builder instanceof NodeBuilder node) {
            return Internals.check(node).toString(); // Includes the defaults that depend on other settings.
        }
        Map<String, Object> values = new TreeMap<>();
        for (Field field : builder.getClass().getDeclaredFields()) {
            if (SCALARS.contains(field.getType())) {
                field.setAccessible(true);
                values.put(field.getName(), field.get(builder));
            }
        }
        return values.toString();
    }

    private static void call(Object builder, Method setter, List<String> values) throws Throwable {
        Class<?> type = setter.getParameterTypes()[0];
        try {
            setter.invoke(
                    builder, values.stream().map(value -> argument(type, value)).toArray());
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }

    private static Object argument(Class<?> type, String text) {
        if (type == boolean.class) {
            return Boolean.valueOf(text);
        }
        if (type == int.class) {
            return Math.toIntExact(parse(text));
        }
        return type == Duration.class ? Duration.ofMillis(parse(text)) : parse(text);
    }

    private static long parse(String text) {
        Matcher quantity = QUANTITY.matcher(text);
        assertTrue(quantity.matches(), "not a number with a unit: " + text);
        long number = Long.parseLong(quantity.group(1).replace(",", ""));
        return quantity.group(2) == null ? number : number * UNITS.get(quantity.group(2));
    }
}
