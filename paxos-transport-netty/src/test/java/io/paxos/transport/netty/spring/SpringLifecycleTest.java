// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.paxos.Accounts;
import io.paxos.LeaderTask;
import io.paxos.PaxosException;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.ReplicatedGroups;
import io.paxos.ReplicatedLog;
import io.paxos.StateMachine;
import io.paxos.internal.facade.RunningServers;
import io.paxos.micrometer.PaxosMetrics;
import io.paxos.model.Entry;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.tables.WorkQueue;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.admin.HttpAnswer;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeansException;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/** When the node starts and ends, and what its probes show meanwhile. */
class SpringLifecycleTest extends SpringFixture {
    record Applied() {}

    static final class View {
        final AtomicInteger commands = new AtomicInteger();

        @org.springframework.context.event.EventListener
        void on(Applied event) {
            commands.incrementAndGet();
        }
    }

    record Publishing(ApplicationEventPublisher events) implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            events.publishEvent(new Applied());
            return entry.command();
        }
    }

    /** Does what the constructors of ordinary beans do, and records whether that has started the node. */
    static final class Injected {
        final AtomicInteger leaderships = new AtomicInteger();
        final SimpleMeterRegistry registry = new SimpleMeterRegistry();
        final boolean hasStartedNode;

        Injected(PaxosNode node, PaxosMetrics metrics, ServerLifecycle lifecycle) {
            var _ = Codecs.of(Codec.LONG, Codec.LONG).on(node);
            node.whileLeading(adding(100)).run();
            node.whileLeading(adding(1));
            metrics.bindTo(registry);
            assertEquals("bank n1", node.cluster() + " " + node.node());
            hasStartedNode = lifecycle.startedServer().isPresent();
        }

        private LeaderTask adding(int amount) {
            return leadership -> {
                leaderships.addAndGet(amount);
                return () -> {};
            };
        }
    }

    @Test
    void listenersGetTheReplayedCommands() {
        try (PaxosNode earlier = PaxosNode.builder()
                .cluster("bank")
                .node("n1")
                .voters("n1")
                .directory(home.resolve("data"))
                .autoJoin(true)
                .transport(NettyTransport.builder().bind("127.0.0.1", 0).build())
                .stateMachine(new Publishing(event -> {}))
                .start()) {
            earlier.submitAll(Collections.nCopies(20, new byte[1])).forEach(CompletableFuture::join);
        }
        start(Publishing.class, Injected.class, View.class);
        context.getBean(PaxosNode.class).awaitReady(TIMEOUT);
        Injected injected = context.getBean(Injected.class);

        assertFalse(injected.hasStartedNode);
        assertEquals(20, context.getBean(View.class).commands.get());
        assertEquals(1, injected.registry.get("paxos.live").gauge().value());
        eventually("the leader's task", () -> injected.leaderships.get() == 1);
    }

    @Test
    void aBeanMayUseTheLogDuringItsCreation() {
        context.registerBean("first", Long.class, () -> deposit(context.getBean(ReplicatedLog.class)));
        start(Accounts.class);

        assertEquals(5, context.getBean("first", Long.class));
    }

    @Test
    void anApplicationThatFailsToStartLeavesNoDirectory() {
        context.registerBean("broken", Long.class, () -> {
            context.getBean(PaxosNode.class);
            throw new IllegalStateException("a missing password");
        });

        assertThrows(BeansException.class, () -> start(Accounts.class));
        assertFalse(Files.exists(home.resolve("data")));
    }

    @Test
    void theAdminPortIsReadyOnlyWhileTheApplicationIs() {
        int port = Ports.free();
        properties.put("paxos.admin-port", port);
        context.registerBean("springApplicationArguments", Object.class, Object::new);
        List<HttpAnswer> whileClosing = new ArrayList<>();
        context.registerBean(
                "server",
                org.springframework.beans.factory.DisposableBean.class,
                () -> () -> whileClosing.add(HttpAnswer.get(port, "/admitted")),
                bean -> bean.setDependsOn("paxosNode"));
        start(Accounts.class);
        context.getBean(PaxosNode.class).awaitReady(TIMEOUT);

        assertTrue(HttpAnswer.get(port, "/admitted").is(503, "the application is starting"));
        AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
        eventually("the admission", () -> HttpAnswer.get(port, "/admitted").code() == 200);
        AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
        eventually("the refusal", () -> HttpAnswer.get(port, "/admitted").code() == 503);
        assertEquals(200, HttpAnswer.get(port, "/live").code());
        AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
        context.close();
        assertTrue(whileClosing.get(0).is(503, "the application shuts down"), whileClosing::toString);
    }

    @Test
    void theNodeOutlivesAStopOfTheContext() {
        start(Accounts.class);
        context.stop();
        context.start();

        assertEquals(5, deposit(context.getBean(ReplicatedLog.class)));
    }

    @Test
    void aDirectoryThatNeedsAnOperatorGivesTheExitCodeForOne() {
        properties.remove("paxos.format");

        Throwable failure = assertThrows(BeansException.class, () -> start(Accounts.class));
        assertEquals(
                4, assertInstanceOf(ExitCodeGenerator.class, failure.getCause()).getExitCode());
    }

    @TemporaryNode
    static final class AnnotatedTest {}

    @Test
    void aTemporaryNodeIgnoresItsPlaceInTheClusterAndLeavesNothing() {
        properties.putAll(Map.of("paxos.voters", "n1,n2,n3", "paxos.join", "true", "paxos.tls-ca", "missing.crt"));
        properties.putAll(Map.of("paxos.admin-port", "1", "paxos.client-port", "1", "paxos.auto-start", "false"));
        properties.remove("paxos.node");
        start(Accounts.class, AnnotatedTest.class);
        Path directory = RunningServers.of(context.getBean(PaxosNode.class))
                .configuration()
                .directory();

        assertTrue(context.getBean(PaxosNode.class).isLeader());
        assertEquals(5, deposit(context.getBean(ReplicatedLog.class)));
        assertNotEquals(1, context.getBean(AdminServer.class).localAddress().getPort());
        assertNotEquals(
                1, context.getBean(NettyClientEndpoint.class).localAddress().getPort());
        context.close();
        assertFalse(Files.exists(directory) || Files.exists(home.resolve("data")));
    }

    /** An exit would end the JVM of this test. */
    @Test
    void theFailureOfATemporaryNodeDoesNotEndTheJvm() throws InterruptedException {
        properties.clear();
        properties.put("paxos.temporary", "true");
        start(PaxosAutoConfigurationTest.Failing.class);
        PaxosNode node = context.getBean(PaxosNode.class);

        assertThrows(PaxosException.class, () -> deposit(node));
        assertTrue(node.awaitEnd().failed());
    }

    @Test
    void aTemporaryHostNeedsOnlyItsNumberOfGroups() {
        properties.clear();
        properties.putAll(Map.of("paxos.temporary", "true", "paxos.groups", "2"));
        start(PaxosAutoConfigurationTest.Factory.class);
        context.getBean(PaxosServer.class).awaitReady(TIMEOUT);

        assertEquals(5, deposit(context.getBean(ReplicatedGroups.class).forKey("ann")));
    }

    static final class TableUser {
        final Tables tables;
        final boolean hasStartedNode;

        TableUser(Tables tables, ServerLifecycle lifecycle) {
            this.tables = tables.withTimeout(TIMEOUT);
            this.hasStartedNode = lifecycle.startedServer().isPresent();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 2"})
    void tablesAreABeanAndRunTwiceOnATemporaryNode(boolean isTemporary, int runs) {
        properties.put("paxos.temporary", isTemporary);
        context.registerBean(StateMachine.class, TableMachine::new);
        start(TableUser.class);
        TableUser user = context.getBean(TableUser.class);
        context.getBean(PaxosNode.class).awaitReady(TIMEOUT);
        AtomicInteger calls = new AtomicInteger();

        user.tables.update(rows -> calls.incrementAndGet());

        assertFalse(user.hasStartedNode);
        assertEquals(runs, calls.get());
    }

    static final class WithConstant {
        static final Table<String, Long> JOBS = Table.of("jobs", String.class, Codec.LONG);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBuildThatDoesNotFitIsNotReadyBeforeItsFirstRequest(boolean isBean) {
        var earlier = new TableMachine();
        try (PaxosNode node = PaxosNode.builder()
                .cluster("bank")
                .node("n1")
                .voters("n1")
                .directory(home.resolve("data"))
                .autoJoin(true)
                .transport(NettyTransport.builder().bind("127.0.0.1", 0).build())
                .stateMachine(earlier)
                .start()) {
            eventually("the switch of formats", RunningServers.of(node)::usesNewFormats);
            earlier.tables().update(rows -> rows.put(Table.of("jobs", Integer.class, Codec.LONG), 0, 5L));
        }
        context.registerBean(StateMachine.class, TableMachine::new);
        if (isBean) {
            context.registerBean(Table.class, () -> Table.of("jobs", String.class, Codec.LONG));
        } else {
            context.registerBean(WithConstant.class);
        }
        start();
        AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
        PaxosNode node = context.getBean(PaxosNode.class);
        node.awaitReady(TIMEOUT);
        var availability = context.getBean(ApplicationAvailability.class);

        assertEquals(ReadinessState.REFUSING_TRAFFIC, availability.getReadinessState());
        assertTrue(node.health().toString().contains("the code declares jobs with the key"));

        context.getBean(Tables.class).drop("first", "jobs");
        eventually("the readiness", () -> availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC);
    }

    /** Its handler returns only after the context has begun to close. */
    static final class Mailer implements AutoCloseable {
        static final WorkQueue<String> MAILS = WorkQueue.of("mails", Codec.STRING);

        final List<String> calls = new CopyOnWriteArrayList<>();
        final boolean hasStartedNode;

        Mailer(Tables tables, ServerLifecycle lifecycle) {
            tables.work(MAILS, 1, item -> {
                calls.add("sending " + item.value());
                eventually("the close", () -> lifecycle.readinessObstacles().contains("the application shuts down"));
                calls.add("sent");
            });
            this.hasStartedNode = lifecycle.startedServer().isPresent();
        }

        @Override
        public void close() {
            calls.add("closed");
        }
    }

    @Test
    void workersBeginWithTheNodeAndEndBeforeTheBeansThatTheyUse() {
        context.registerBean(StateMachine.class, TableMachine::new);
        start(Mailer.class);
        Mailer mailer = context.getBean(Mailer.class);
        context.getBean(PaxosNode.class).awaitReady(TIMEOUT);
        context.getBean(Tables.class).withTimeout(TIMEOUT).update(rows -> rows.enqueue(Mailer.MAILS, "a"));
        eventually("the handler", () -> !mailer.calls.isEmpty());

        context.close();

        assertFalse(mailer.hasStartedNode);
        assertEquals(List.of("sending a", "sent", "closed"), mailer.calls);
    }

    /** Its handler returns only after the context has begun to close. */
    static final class RemoteMailer implements AutoCloseable, ApplicationListener<ContextClosedEvent>, Ordered {
        final List<String> calls = new CopyOnWriteArrayList<>();
        private final CountDownLatch closing = new CountDownLatch(1);

        RemoteMailer(Tables tables) {
            tables.work(Mailer.MAILS, 1, item -> {
                calls.add("sending " + item.value());
                closing.await();
                calls.add("sent " + tables.update(rows -> rows.finish(item)));
            });
        }

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void onApplicationEvent(ContextClosedEvent event) {
            closing.countDown();
        }

        @Override
        public void close() {
            calls.add("closed");
        }
    }

    @Test
    void remoteAddressesGiveTablesWhoseWorkersEndBeforeTheBeansThatTheyUse() throws IOException {
        try (var cluster = TestCluster.of(1, TableMachine::new);
                var endpoint = NettyClientEndpoint.on("127.0.0.1", 0)
                        .gateway(cluster.node(1).clients())
                        .start()) {
            properties.clear();
            properties.put(
                    "paxos.remote.addresses",
                    "127.0.0.1:" + endpoint.localAddress().getPort());
            start(RemoteMailer.class);
            RemoteMailer mailer = context.getBean(RemoteMailer.class);
            context.getBean(Tables.class).withTimeout(TIMEOUT).update(rows -> rows.enqueue(Mailer.MAILS, "a"));
            eventually("the handler", () -> !mailer.calls.isEmpty());

            context.close();

            assertEquals(List.of("sending a", "sent true", "closed"), mailer.calls);
        }
    }

    @Test
    void aPropertyThatTheAheadOfTimeProcessingHasMissedIsNamed() {
        properties.put("paxos.auto-start", "false");
        start(Accounts.class);
        properties.put("paxos.auto-start", "true");

        var failure = assertThrows(PropertyException.class, () -> AheadOfTimeCheck.check(context));
        assertTrue(failure.getMessage().startsWith("paxos.auto-start: it decides which beans exist"));
    }

    static final class OwnAdminPort {
        @Bean
        AdminServer admin(PaxosNode node) throws IOException {
            return AdminServer.on("127.0.0.1", 0).server(node).start();
        }
    }

    static final class ReplacedAdminPort {
        @Bean
        AdminServer paxosAdminServer() throws IOException {
            return AdminServer.on("127.0.0.1", 0).start();
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {OwnAdminPort.class, ReplacedAdminPort.class})
    void theApplicationMayOpenTheAdminPortItself(Class<?> configuration) {
        start(Accounts.class, configuration);

        int port = context.getBean(AdminServer.class).localAddress().getPort();
        eventually("readiness", () -> HttpAnswer.get(port, "/ready").code() == 200);
    }
}
