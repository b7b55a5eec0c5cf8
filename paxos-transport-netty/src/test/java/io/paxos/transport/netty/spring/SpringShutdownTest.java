// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.transport.netty.spring.SpringFixture.deposit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Accounts;
import io.paxos.HostBuilder;
import io.paxos.LeaderTask;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.ReplicatedGroups;
import io.paxos.transport.netty.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.env.MapPropertySource;

/** An application that finishes its requests leaves the leader's work to the others. */
class SpringShutdownTest {
    private static final int GROUPS = 6;

    private final List<Application> applications = new ArrayList<>();
    private final CompletableFuture<Void> requestsEnded = new CompletableFuture<>();

    @TempDir
    Path home;

    /** Its first own listener blocks the close, as open requests do. */
    private final class Application implements PaxosCustomizer {
        final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        final AtomicInteger runningTasks = new AtomicInteger();
        final CompletableFuture<Integer> tasksAtClose = new CompletableFuture<>();
        final Thread closer = new Thread(context::close);
        final LeaderTask task = leadership -> {
            runningTasks.incrementAndGet();
            return runningTasks::decrementAndGet;
        };
        final PaxosServer server;

        Application(Map<String, Object> properties) {
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
            context.registerBean("application", SpringFixture.Application.class);
            context.registerBean(PaxosCustomizer.class, () -> this);
            context.register(
                    properties.containsKey("paxos.groups") ? PaxosAutoConfigurationTest.Factory.class : Accounts.class);
            context.addApplicationListener(new ApplicationListener<ContextClosedEvent>() {
                @Override
                public void onApplicationEvent(ContextClosedEvent event) {
                    tasksAtClose.complete(runningTasks.get());
                    requestsEnded.join();
                }
            });
            context.refresh();
            server = context.getBean(PaxosServer.class);
            if (server instanceof PaxosNode node) {
                node.whileLeading(task);
            }
        }

        @Override
        public void host(HostBuilder<?> host) {
            host.whileLeading((_, _) -> task);
        }

        PaxosNode node() {
            return (PaxosNode) server;
        }

        void beginClose() {
            closer.start();
            assertEquals(0, tasksAtClose.join());
        }
    }

    @AfterEach
    void closeAll() throws InterruptedException {
        requestsEnded.complete(null);
        for (Application each : applications) {
            each.closer.join();
            each.context.close();
        }
    }

    private void start(int count, Map<String, Object> extra) {
        String peers = IntStream.rangeClosed(1, count)
                .mapToObj(i -> "n" + i + "=127.0.0.1:" + Ports.free())
                .collect(Collectors.joining(","));
        for (int i = 1; i <= count; i++) {
            Map<String, Object> properties = new HashMap<>(extra);
            properties.putAll(Map.of("paxos.auto-start", true, "paxos.format", true, "paxos.cluster", "bank"));
            properties.putAll(Map.of("paxos.node", "n" + i, "paxos.peers", peers));
            properties.put("paxos.directory", home.resolve("n" + i).toString());
            applications.add(new Application(properties));
        }
        applications.forEach(each -> each.server.awaitReady(TIMEOUT));
    }

    private Application awaitLeader() {
        eventually("a leader's task", () -> runningTasks() == 1);
        return applications.stream()
                .filter(each -> each.runningTasks.get() == 1)
                .findFirst()
                .orElseThrow();
    }

    private int runningTasks() {
        return applications.stream().mapToInt(each -> each.runningTasks.get()).sum();
    }

    @Test
    void closingLeaderTransfersFirstAndStillServes() {
        start(3, Map.of());
        Application closing = awaitLeader();

        closing.beginClose();

        eventually("another leader's task", () -> runningTasks() == 1);
        assertFalse(closing.node().isLeader());
        assertEquals(5, deposit(closing.node()));
    }

    @Test
    void closingFollowerDoesNotTakeOver() {
        start(3, Map.of());
        Application leader = awaitLeader();
        List<Application> followers =
                applications.stream().filter(each -> !each.equals(leader)).toList();
        Application closing = followers.getFirst();

        closing.beginClose();

        assertThrows(
                CompletionException.class,
                () -> leader.node().transferLeadership(closing.node().node()).join());
        leader.beginClose();
        eventually(
                "the task of the last node",
                () -> followers.getLast().runningTasks.get() == 1);
    }

    @Test
    void requestsFinishIfAllApplicationsClose() {
        start(3, Map.of());
        var _ = awaitLeader();

        applications.forEach(each -> each.closer.start());
        applications.forEach(each -> each.tasksAtClose.join());

        assertEquals(5, deposit(applications.getFirst().node()));
        assertEquals(0, runningTasks());
    }

    @Test
    void loneNodeEndsItsTasksAndKeepsLeading() {
        start(1, Map.of());
        Application lone = awaitLeader();

        lone.beginClose();

        assertTrue(lone.node().isLeader());
        assertEquals(5, deposit(lone.node()));
    }

    @Test
    void closingHostGivesUpAllItsGroups() {
        start(3, Map.of("paxos.groups", GROUPS));
        Application closing = applications.getFirst();
        eventually("a task in each group", () -> runningTasks() == GROUPS && closing.runningTasks.get() > 0);

        closing.beginClose();

        eventually("the tasks on the other hosts", () -> runningTasks() == GROUPS);
        assertEquals(0, closing.runningTasks.get());
        assertEquals(5, deposit(((ReplicatedGroups) closing.server).forKey("ann")));
    }
}
