// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.paxos.Accounts;
import io.paxos.HostBuilder;
import io.paxos.MembershipChange;
import io.paxos.NodeBuilder;
import io.paxos.PaxosException;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.ReplicatedGroups;
import io.paxos.ReplicatedLog;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.micrometer.PaxosMetrics;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.opentelemetry.PaxosTracing;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.TlsFiles;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.admin.AdminServerBuilder;
import io.paxos.transport.netty.admin.HttpAnswer;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.internal.connect.AddressList;
import io.paxos.transport.netty.internal.tls.DevelopmentCa;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** Runs on Spring Boot 3.5. {@code SpringBootPageIT} runs real processes on Spring Boot 4. */
class PaxosAutoConfigurationTest extends SpringFixture {

    private final InMemorySpanExporter spans = InMemorySpanExporter.create();
    private final OpenTelemetry telemetry = OpenTelemetrySdk.builder()
            .setTracerProvider(SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(spans))
                    .build())
            .build();

    static final class Factory {
        @Bean
        IntFunction<Accounts> machines() {
            return group -> new Accounts();
        }
    }

    record HostUser(PaxosHost<Accounts> host) {}

    private void hide(String... prefixes) {
        context.setClassLoader(new ClassLoader(getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (List.of(prefixes).stream().anyMatch(name::startsWith)) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        });
    }

    private List<String> beansOfLibrary() {
        return List.of(context.getBeanDefinitionNames()).stream()
                .filter(name -> name.matches("paxos[A-Z].*|io\\.paxos\\..*"))
                .toList();
    }

    private List<String> spanNames() {
        return spans.getFinishedSpanItems().stream().map(SpanData::getName).toList();
    }

    @Test
    void stateMachineAndPropertiesGiveANodeWithMetersAndSpans() {
        context.registerBean(OpenTelemetry.class, () -> telemetry);
        start(Accounts.class);

        assertEquals(5, deposit(context.getBean(ReplicatedLog.class)));

        assertEquals(List.of("paxos.submit"), spanNames());
        var registry = new SimpleMeterRegistry();
        context.getBean(PaxosMetrics.class).bindTo(registry);
        assertEquals(
                1, registry.get("paxos.live").tag("cluster", "bank").gauge().value());
        assertEquals(Map.of(), context.getBeansOfType(AdminServer.class));
    }

    @Test
    void nodeNeedsNoneOfTheOptionalLibrariesAndIsNeverLazy() {
        hide(
                "io.micrometer",
                "io.opentelemetry",
                "org.springframework.boot.health",
                "org.springframework.boot.actuate");
        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
        start(Accounts.class);

        assertTrue(Files.exists(home.resolve("data")));
        assertEquals(5, deposit(assertInstanceOf(PaxosNode.class, context.getBean(ReplicatedLog.class))));
        assertEquals(
                List.of(),
                beansOfLibrary().stream()
                        .filter(name -> name.matches("paxos(Health|Metrics|Traced).*"))
                        .toList());
    }

    @Test
    void factoryAndGroupsGiveAHostAndEachHookRuns() {
        properties.put("paxos.groups", "2");
        properties.put("paxos.admin-port", "0");
        List<String> hooks = new CopyOnWriteArrayList<>();
        context.registerBean(OpenTelemetry.class, () -> telemetry);
        context.registerBean(PaxosCustomizer.class, () -> new PaxosCustomizer() {
            @Override
            public void host(HostBuilder<?> host) {
                host.replicas(1);
            }

            @Override
            public void node(NodeBuilder node) {
                hooks.add("node");
            }

            @Override
            public void transport(NettyTransportBuilder transport) {
                hooks.add("transport");
            }

            @Override
            public void admin(AdminServerBuilder admin) {
                hooks.add("admin");
            }
        });
        start(Factory.class, HostUser.class);
        context.getBean(PaxosServer.class).awaitReady(TIMEOUT);

        assertEquals(5, deposit(context.getBean(ReplicatedGroups.class).forKey("ann")));

        assertEquals(
                List.of(1, 2),
                context.getBean(HostUser.class).host().groupNumbers().join());
        assertEquals(Set.of("node", "transport", "admin"), Set.copyOf(hooks));
        assertEquals(List.of("paxos.submit"), spanNames());
    }

    @Test
    void ownLogOfTheApplicationIsNotHiddenByTheTracedOne() throws IOException {
        try (var other = TestCluster.of(1, Accounts::new);
                var endpoint = NettyClientEndpoint.on("127.0.0.1", 0)
                        .gateway(other.leader().clients())
                        .start();
                var client = PaxosClient.builder()
                        .address("127.0.0.1", endpoint.localAddress().getPort())
                        .connect()) {
            context.registerBean("remote", ReplicatedLog.class, () -> PaxosTracing.traceLog(client, telemetry));
            start(Accounts.class);

            assertEquals(
                    Set.of("remote", "paxosNode"),
                    context.getBeansOfType(ReplicatedLog.class).keySet());
            assertEquals(5, deposit(context.getBean("remote", ReplicatedLog.class)));
            assertEquals(List.of("paxos.submit"), spanNames());
        }
    }

    @Test
    void theGlobalTelemetryGetsTheSpansIfThereIsNoBean() {
        GlobalOpenTelemetry.set(telemetry);
        try {
            start(Accounts.class);

            assertEquals(5, deposit(context.getBean(ReplicatedLog.class)));
            assertEquals(List.of("paxos.submit"), spanNames());
        } finally {
            GlobalOpenTelemetry.resetForTest();
        }
    }

    @Test
    void healthAndProbesFollowTheNodeOnBoot3() {
        hide("org.springframework.boot.health");
        start(Accounts.class);
        var health = context.getBean(org.springframework.boot.actuate.health.HealthIndicator.class);
        var availability = context.getBean(ApplicationAvailability.class);
        context.getBean(PaxosNode.class).awaitReady(TIMEOUT);
        assertEquals(ReadinessState.REFUSING_TRAFFIC, availability.getReadinessState(), "the application is starting");
        AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
        AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);

        assertEquals("UP", health.health().getStatus().getCode());
        assertEquals(ReadinessState.ACCEPTING_TRAFFIC, availability.getReadinessState());
        assertEquals(LivenessState.CORRECT, availability.getLivenessState());

        context.getBean(PaxosNode.class).close();

        assertEquals("DOWN", health.health().getStatus().getCode());
        assertEquals(
                Map.of("reasons", List.of("the node was closed"), "codes", List.of("stopped")),
                health.health().getDetails());
        assertEquals(ReadinessState.REFUSING_TRAFFIC, availability.getReadinessState());
        assertEquals(LivenessState.BROKEN, availability.getLivenessState());
    }

    @Test
    void nodeWithoutAQuorumStartsAndIsLiveButNotReady() {
        properties.remove("paxos.voters");
        properties.put("paxos.voters[0]", "n1");
        properties.put("paxos.voters[1]", "n2");
        properties.put("paxos.peers[0]", properties.remove("paxos.peers"));
        properties.put("paxos.peers[1]", "n2=127.0.0.1:" + Ports.free());
        start(Accounts.class);
        AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
        AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);

        assertEquals(
                "OUT_OF_SERVICE",
                context.getBean(HealthIndicator.class).health().getStatus().getCode());
        assertEquals(
                ReadinessState.REFUSING_TRAFFIC,
                context.getBean(ApplicationAvailability.class).getReadinessState());
        assertEquals(
                LivenessState.CORRECT,
                context.getBean(ApplicationAvailability.class).getLivenessState());
    }

    @Test
    void aReadyNodeWithoutItsVoteRefusesTraffic() {
        try (var cluster = TestCluster.of(3, Accounts::new)) {
            cluster.stop(cluster.node(3));
            properties.putAll(Map.of(
                    "paxos.cluster", "test", "paxos.node", "n3", "paxos.voters", "n1,n2,n3", "paxos.join", "true"));
            properties.put("paxos.peers", "n3=127.0.0.1:" + Ports.free());
            context.registerBean(PaxosCustomizer.class, () -> new PaxosCustomizer() {
                @Override
                public void node(NodeBuilder node) {
                    node.transport(cluster.network().transport(new NodeId(3)));
                }
            });
            start(Accounts.class);
            PaxosNode voteless = context.getBean(PaxosNode.class);
            voteless.awaitReady(TIMEOUT);
            AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
            ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);

            assertEquals(ReadinessState.REFUSING_TRAFFIC, availability.getReadinessState());
            assertEquals(
                    "OUT_OF_SERVICE",
                    context.getBean(HealthIndicator.class).health().getStatus().getCode());

            var change = MembershipChange.from(voteless.status().membership()).replace(voteless.node());
            cluster.leader().changeMembership(change, TIMEOUT).join();
            eventually("traffic", () -> availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC);
        }
    }

    /** Submits a last command when Spring closes it. */
    record LastUser(ReplicatedLog log, Accounts machine) implements AutoCloseable {
        @Override
        public void close() {
            deposit(log);
        }
    }

    @Test
    void nodeClosesAfterItsUsersAndTheAdminPortClosesToo() {
        int port = Ports.free();
        properties.put("paxos.admin-port", port);
        start(LastUser.class, Accounts.class);
        PaxosNode node = context.getBean(PaxosNode.class);
        Accounts machine = context.getBean(LastUser.class).machine();
        eventually("readiness", () -> HttpAnswer.get(port, "/ready").code() == 200);
        assertTrue(
                context.getBean(AdminServer.class).localAddress().getAddress().isLoopbackAddress());

        context.close();

        assertEquals(5, Accounts.balanceIn(machine.query(Accounts.get("ann"))));
        assertFalse(node.health().isLive());
        assertEquals(0, HttpAnswer.get(port, "/live").code());
    }

    @Test
    void tlsFilesReachTheTransport() throws IOException {
        TlsFiles files = DevelopmentCa.create().issue(home, new ClusterId("bank"), new NodeId(1));
        properties.put("paxos.tls-certificate", files.certificate().toString());
        properties.put("paxos.tlsKey", files.privateKey().toString());
        properties.put("paxos.tls-ca", files.trustedCas().toString());
        properties.put("paxos.tls-mode", "required");
        start(Accounts.class);

        assertEquals(5, deposit(context.getBean(ReplicatedLog.class)));
    }

    @Test
    void environmentVariablesAloneConfigureANodeAndMayHaveOtherNames() {
        Map<String, Object> variables = new HashMap<>(Map.of(
                "PAXOS_PORT",
                "tcp://service",
                "PAXOS_NODE_SERVICE_HOST",
                "service",
                "PAXOS_NODE_PORT_7201_TCP",
                "tcp://service",
                "PAXOS_HOME",
                "/opt",
                "PAXOS_ADMIN_PORT",
                "0"));
        properties.forEach((name, value) -> variables.put(name.replace('.', '_').toUpperCase(Locale.ROOT), value));
        properties.clear();
        setVariables(variables);
        start(Accounts.class);

        assertEquals(5, deposit(context.getBean(ReplicatedLog.class)));
        assertEquals(1, context.getBeansOfType(AdminServer.class).size());
    }

    @ParameterizedTest
    @CsvSource({"orders-0, n1", "orders-1, n2", "orders-10, n11", "orders-1.orders, n2", "n7, n7"})
    void podNameSelectsThePeerWithThatHost(String name, String id) {
        var peers =
                AddressList.parseByNode("peers", "n1=orders-0.orders:7101,n2=orders-1.orders:7101,n11=orders-10:7101");

        assertEquals(NodeId.parse(id), MemberSetup.idOf(name, peers));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cluster           |               | paxos.cluster: missing
            node              |               | paxos.node: missing; a test needs @TemporaryNode instead
            bind              | 7201          | paxos.bind: '7201' is not of the form host:port.*
            advertise         | 0.0.0.0:7201  | paxos.advertise: .* is a wildcard.*
            heartbeat         | 2s            | paxos.heartbeat: .* set paxos.election-timeout with at least 6000 ms.*
            election-timeout  | 60ms          | paxos.election-timeout: .* set paxos.heartbeat to a shorter interval.*
            submit-timeout    | soon          | paxos.submit-timeout: .*soon.*
            submit-timeout    | 0s            | paxos.submit-timeout: .*
            tls-bundle        | members       | paxos.tls-bundle: spring.ssl.bundle has no bundle 'members'
            client-port       | 70000         | paxos.client-port: .*70000.*
            directory         | classpath:d   | paxos.directory: the class path cannot hold data.*
            directory         | s3://bucket/d | .*the scheme of a URL.* See paxos.directory
            remote.adresses   | a:1           | paxos.remote.adresses: unknown.*
            peers             |               | paxos.peers: missing
            directory         |               | paxos.directory: missing
            formt             | true          | paxos.formt: unknown; the properties are .*format.*
            rejoin            | true          | paxos.rejoin: no longer exists; use paxos.join.*
            admin.port        | 1             | paxos.admin.port: unknown.*
            auto-start        | flase         | paxos.auto-start: .*flase.*
            format            | perhaps       | paxos.format: .*perhaps.*
            cluster           | my bank       | paxos.cluster: .*my bank.*
            node              | orders-7      | paxos.node: 'orders-7' is no id.*
            node              | n2            | .*n2.* See paxos.join, paxos.node
            voters            | n1,x          | paxos.voters: .*'x'.*
            voters            | n1,n1         | .*voters: .* See paxos.voters
            peers             | n1            | paxos.peers: .*n1.*
            peers             | n2=127.0.0.1:1 | .* do not include n1; set paxos.bind.* See paxos.bind, paxos.peers
            directory         | ${NO_SUCH}/x  | paxos.directory: it refers to ..NO_SUCH., which is not set
            voters            | n1,${NO_SUCH} | paxos.voters: it refers to ..NO_SUCH., which is not set
            groups            | 2             | paxos.groups: it needs a bean .*
            tls-key           | n1.key        | paxos.tls-certificate: missing
            tls-mode          | required      | paxos.tls-mode: REQUIRED needs .* See paxos.tls-mode
            on-failed-command | ignore        | paxos.on-failed-command: .*ignore; use .*WAIT.*
            automatic-release-max | -1        | paxos.automatic-release-max: .*-1.* See paxos.automatic-release-max
            admin-port        | 70000         | paxos.admin-port: .*70000.*
            format | | .* set paxos.format=true[^(]* See paxos.auto-join, paxos.directory, paxos.format, .*
            """)
    void wrongPropertyStopsTheStartAndIsNamed(String name, String value, String message) {
        properties.compute("paxos." + name, (key, old) -> value);

        Throwable failure = assertThrows(RuntimeException.class, () -> start(Accounts.class));

        String description = new PropertyException.Analyzer().analyze(failure).getDescription();
        assertTrue(description.matches(message), description);
    }

    @ParameterizedTest
    @CsvSource({"PAXOS_ADMIN_PROT", "PAXOS_TLS_CERT", "PAXOS_REJION", "PAXOS_RE_JOIN", "PAXOS_ON_FAILED_CMD"})
    void misspeltEnvironmentVariableStopsTheStartAndIsNamed(String name) {
        setVariables(Map.of(name, "1"));

        Throwable failure = assertThrows(RuntimeException.class, () -> start(Accounts.class));

        String description = new PropertyException.Analyzer().analyze(failure).getDescription();
        assertTrue(description.startsWith(name + ": unknown; the properties are "), description);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PAXOS_VOTERS_0", "PAXOS_VOTERS_0_"})
    void variablesMayListTheVotersAndOmitADash(String firstVoter) {
        properties.remove("paxos.voters");
        setVariables(Map.of(firstVoter, "n1", "PAXOS_ADMINPORT", "0"));
        ConfigurationPropertySources.attach(context.getEnvironment()); // SpringApplication does this too.
        start(Accounts.class);

        assertEquals(1, context.getBeansOfType(AdminServer.class).size());
    }

    @Test
    void propertyMayUseAVariableWithTheSamePrefix() {
        properties.put("paxos.node", "${PAXOS_NODE_ID}");
        setVariables(Map.of("PAXOS_NODE_ID", "n1"));
        start(Accounts.class);

        assertEquals(5, deposit(context.getBean(ReplicatedLog.class)));
    }

    @Test
    void proxyOfAStateMachineIsRefused() {
        var proxies = new ProxyFactory(new Echo());
        proxies.setProxyTargetClass(true);
        context.registerBean(StateMachine.class, () -> (StateMachine) proxies.getProxy());

        assertEquals(
                "the state machine is a Spring proxy; move the methods with annotations such as @Async or"
                        + " @Transactional to another bean",
                failureOf());
    }

    static final class Failing implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            throw new IllegalStateException("a bug");
        }
    }

    private static List<Thread> endWatchers() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("paxos-end"))
                .toList();
    }

    /** An exit would end the JVM of this test. */
    @Test
    void endIsWatchedWithoutARunnerAndTheExitCanBeSwitchedOff() throws InterruptedException {
        properties.put("paxos.exit-on-failure", "false");
        List<Thread> earlier = endWatchers();
        start(Failing.class);
        List<Thread> started = endWatchers().stream()
                .filter(thread -> !earlier.contains(thread))
                .toList();
        assertEquals(List.of(false), started.stream().map(Thread::isDaemon).toList());
        PaxosNode node = context.getBean(PaxosNode.class);

        assertThrows(PaxosException.class, () -> deposit(node));

        started.get(0).join();
        assertTrue(node.awaitEnd().failed());
    }

    @Test
    void nodeIsClosedIfAPostProcessorRefusesIt() {
        List<PaxosNode> refused = new ArrayList<>();
        context.getBeanFactory().addBeanPostProcessor(new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean instanceof PaxosNode node) {
                    node.awaitReady(TIMEOUT);
                    refused.add(node);
                    throw new IllegalStateException("no proxy for a final class");
                }
                return bean;
            }
        });

        assertThrows(BeansException.class, () -> start(Accounts.class));

        assertFalse(refused.get(0).health().isLive());
    }

    @Test
    void failedCommandGivesTheExitCodeForAnOperator() {
        properties.put("paxos.exit-on-failure", "false");
        start(Failing.class);
        PaxosNode node = context.getBean(PaxosNode.class);
        assertThrows(PaxosException.class, () -> deposit(node));
        List<Integer> codes = new ArrayList<>();

        new EndWatcher(node, codes::add).awaitEnd();

        assertEquals(List.of(4), codes);
    }

    @Test
    void nodeWaitsAtAFailedCommandIfThePropertySaysSo() {
        properties.put("paxos.exit-on-failure", "false");
        properties.put("paxos.on-failed-command", "wait");
        start(Failing.class);
        PaxosNode node = context.getBean(PaxosNode.class);

        CompletableFuture<byte[]> result = node.submit(new byte[1], TIMEOUT);
        eventually("the wait", () -> node.health().reasons().toString().contains("All voters have failed there"));

        assertTrue(node.health().isLive());
        assertFalse(result.isDone());
    }

    @ParameterizedTest
    @CsvSource({"join, 'n1,n2,n3', false", "join, 'n2,n3', false", "join, 'n1,n2,n3', true", "join, 'n2,n3,n4', true"})
    void emptyDirectoryIsAcceptedForARepair(String flag, String voters, boolean isHost) {
        properties.remove("paxos.format");
        properties.put("paxos." + flag, "true");
        properties.put("paxos.voters", voters);
        properties.put(
                "paxos.peers",
                "n1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d,n4=127.0.0.1:%d"
                        .formatted(Ports.free(), Ports.free(), Ports.free(), Ports.free()));
        if (isHost) {
            properties.put("paxos.groups", "2");
        }
        start(isHost ? Factory.class : Accounts.class);

        assertTrue(context.getBean(PaxosServer.class).health().isLive());
    }

    @Test
    void aLargerBatchAloneLetsARemoteClientSendLargerCommands() {
        int port = Ports.free();
        properties.put("paxos.client-port", String.valueOf(port));
        context.registerBean(StateMachine.class, () -> entry -> new byte[] {(byte) (entry.command().length >> 20)});
        context.registerBean(PaxosCustomizer.class, () -> new PaxosCustomizer() {
            @Override
            public void node(NodeBuilder node) {
                node.batchBytesMax(17 << 20);
            }
        });
        start();
        context.getBean(PaxosServer.class).awaitReady(TIMEOUT);

        try (PaxosClient client =
                PaxosClient.builder().address("127.0.0.1", port).connect()) {
            assertEquals(16, client.submitAndWait(new byte[16 << 20], TIMEOUT)[0]);
        }
    }

    @Test
    void hostRefusesAnEmptyDirectoryWithoutFormat() {
        properties.remove("paxos.format");
        properties.put("paxos.groups", "2");
        context.registerBean(PaxosCustomizer.class, () -> new PaxosCustomizer() {
            @Override
            public void host(HostBuilder<?> host) {
                host.replicas(1);
            }
        });

        String description = failureOf(Factory.class);

        assertTrue(description.contains("paxos.format"), description);
    }

    @Test
    void failedRestoreKeepsItsStackTraceAndBlamesNoProperty() {
        class Unreadable extends Echo {
            @Override
            public Snapshot snapshot() {
                return out -> out.writeInt(1);
            }

            @Override
            public void restore(DataInput in) throws IOException {
                throw new IOException("unknown field");
            }
        }
        try (PaxosNode node = PaxosNode.builder()
                .cluster("bank")
                .node("n1")
                .voters("n1")
                .directory(home.resolve("data"))
                .formatIfEmpty(true)
                .transport(NettyTransport.builder()
                        .peers((String) properties.get("paxos.peers"))
                        .build())
                .stateMachine(new Unreadable())
                .start()) {
            node.submitAndWait(new byte[1], TIMEOUT);
            node.snapshot().join();
        }
        context.registerBean(StateMachine.class, Unreadable::new);

        BeansException failure = assertThrows(BeansException.class, this::start);

        assertNull(new PropertyException.Analyzer().analyze(failure));
        assertEquals("unknown field", failure.getMostSpecificCause().getMessage());
    }

    @Test
    void textThatIsNoPathIsNotPrinted() {
        properties.put("paxos.directory", "secret\0key");

        assertEquals("paxos.directory: this system allows no such path", failureOf(Accounts.class));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keyInPlaceOfItsFileIsNotPrinted(boolean isInBase64) throws IOException {
        assumeTrue(isInBase64 || !OS.WINDOWS.isCurrentOs(), "on Windows, a text with a line break is no path");
        TlsFiles files = DevelopmentCa.create().issue(home, new ClusterId("bank"), new NodeId(1));
        byte[] key = Files.readAllBytes(files.privateKey());
        properties.put("paxos.tls-certificate", files.certificate().toString());
        properties.put("paxos.tls-key", isInBase64 ? Base64.getEncoder().encodeToString(key) : new String(key, UTF_8));
        properties.put("paxos.tls-ca", files.trustedCas().toString());

        assertEquals(
                "tls: expected the name of a file, but got its content. See paxos.tls-bundle, paxos.tls-certificate,"
                        + " paxos.tls-key, paxos.tls-ca",
                failureOf(Accounts.class));
    }

    @Test
    void twoOpenTelemetryBeansStopTheStart() {
        context.registerBean("first", OpenTelemetry.class, () -> telemetry);
        context.registerBean("second", OpenTelemetry.class, OpenTelemetry::noop);

        BeansException failure = assertThrows(BeansException.class, () -> start(Accounts.class));

        assertInstanceOf(NoUniqueBeanDefinitionException.class, failure.getMostSpecificCause());
    }

    static class Echo implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            return entry.command();
        }
    }

    @Test
    void wrongSecretIsNamedButNotPrinted() {
        properties.put("paxos.admin-port", "0");
        properties.put("paxos.admin-secret", "hunter2");

        String message = failureOf(Accounts.class);

        assertTrue(message.startsWith("paxos.admin-secret: ") && !message.contains("hunter2"), message);
    }

    @ParameterizedTest
    @CsvSource({"2, hosts: .* too few .* See paxos.voters", "-1, groups: .* See paxos.groups"})
    void wrongPropertyOfAHostIsNamed(String groups, String message) {
        properties.put("paxos.groups", groups);

        String description = failureOf(Factory.class);

        assertTrue(description.matches(message), description);
    }

    @Test
    void factoryNeedsTheNumberOfGroups() {
        assertEquals("paxos.groups: missing; a factory of state machines needs it", failureOf(Factory.class));
    }

    @Test
    void applicationWithItsOwnNodeIsLeftAlone() {
        properties.put("paxos.own-setting", "1");
        try (var cluster = TestCluster.of(1, Accounts::new)) {
            PaxosNode own = cluster.leader();
            context.registerBean("node", PaxosNode.class, () -> own);
            start(Accounts.class);

            assertSame(own, context.getBean(PaxosServer.class));
            assertEquals(List.of(), beansOfLibrary());
        }
    }

    @Test
    void requestedStartWithoutAStateMachineNamesTheMissingBean() {
        var failure = assertThrows(PropertyException.class, this::start);

        assertEquals("paxos.auto-start: it needs a bean of the type StateMachine", failure.getMessage());
    }

    @Test
    void applicationWithoutAStateMachineIsLeftAlone() {
        properties.remove("paxos.auto-start");
        properties.put("paxos.own-setting", "1");
        start();

        assertEquals(List.of(), beansOfLibrary());
    }

    @Test
    void applicationWithoutSettingsIsLeftAlone() {
        properties.clear();
        setVariables(Map.of("PAXOS_ADMIN_SECRET", "of another program"));
        start(Accounts.class);

        assertEquals(List.of(), beansOfLibrary());
    }

    /** Such an application may start its node inside another bean. */
    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "false")
    void applicationThatHasNotAskedForAStartIsLeftAlone(String value) {
        properties.compute("paxos.auto-start", (key, old) -> value);
        start(Accounts.class);

        assertEquals(List.of(), beansOfLibrary());
    }

    @Test
    void metadataDescribesExactlyTheKnownProperties() throws IOException {
        String metadata = Files.readString(Path.of("src/main/resources/META-INF/spring-configuration-metadata.json"));

        assertEquals(
                Set.copyOf(PropertyNames.ALL),
                Pattern.compile("\"name\": \"paxos\\.(.*)\"")
                        .matcher(metadata)
                        .results()
                        .map(match -> match.group(1))
                        .collect(Collectors.toSet()));
    }
}
