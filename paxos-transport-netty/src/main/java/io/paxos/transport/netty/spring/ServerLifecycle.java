// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import static java.util.function.Function.identity;

import io.paxos.PaxosException;
import io.paxos.PaxosServer;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.DeferredStart;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.StartsAtFirstUse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.util.FileSystemUtils;

/**
 * Ties the node or the host to the application's life. Thread-safe.
 * <ol>
 *   <li>Spring creates the server's bean, which opens no file and no port yet.
 *   <li>The server starts in the last phase of the context's start, when all event listeners are registered. A bean
 *       that uses it during its own creation starts it at that call.
 *   <li>When the context begins to close, the server ends its leader tasks and gives up its leadership. Spring stops
 *       its scheduler at that time, so no node would run the leader's jobs while the open requests finish.
 *   <li>The server runs until Spring destroys its bean, after the beans that use it. It ignores a stop or a pause of
 *       the context, because its state machine cannot start twice.
 * </ol>
 */
final class ServerLifecycle implements SmartLifecycle, ApplicationListener<ApplicationEvent>, Ordered, DisposableBean {
    private static final Logger LOG = Loggers.of(ServerLifecycle.class);

    /** Code that starts applications in a JVM which belongs to something else: a test, or a container with a WAR. */
    private static final Pattern GUEST_LAUNCHER = Pattern.compile(
            "org\\.springframework\\.(test\\.|boot\\.test\\.|boot\\..*\\.SpringBootServletInitializer).*");

    private static final Duration TEMPORARY_START_MAX = Duration.ofSeconds(30);

    private final ApplicationContext context;
    private final boolean exitsOnFailure;
    private final CompletableFuture<PaxosServer> started = new CompletableFuture<>();
    private final List<Consumer<PaxosServer>> startActions = new CopyOnWriteArrayList<>();
    private final List<Runnable> closeActions = new CopyOnWriteArrayList<>();
    private volatile @Nullable PaxosServer server;
    private volatile @Nullable Path temporaryDirectory;
    private volatile boolean isRunning;
    private volatile boolean isClosing;
    private volatile boolean acceptsTraffic;

    ServerLifecycle(ApplicationContext context) {
        this.context = context;
        var properties = new PaxosProperties(context.getEnvironment());
        this.exitsOnFailure = properties
                .find("exit-on-failure", Boolean.class, identity())
                .orElseGet(() -> !properties.isTemporary() && !isGuest());
        // Only a SpringApplication publishes its readiness.
        this.acceptsTraffic = !context.containsLocalBean("springApplicationArguments");
    }

    private static boolean isGuest() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(
                        frame -> GUEST_LAUNCHER.matcher(frame.getClassName()).matches()));
    }

    /** Takes over a server that has not started. */
    void manage(PaxosServer prepared) {
        server = prepared;
        DeferredStart<?> start = ((StartsAtFirstUse) prepared).deferredStart();
        start.explainFailuresWith(PropertyWording::explain);
        start.whenStarted(running -> onStarted(prepared));
    }

    private void onStarted(PaxosServer running) {
        new EndWatcher(running, exitsOnFailure ? System::exit : code -> {}).start(); // Spring's hook closes the beans.
        synchronized (startActions) {
            started.complete(running);
        }
        startActions.forEach(action -> action.accept(running));
    }

    /** Runs the action when the server starts, or at once if it has. */
    void afterStart(Consumer<PaxosServer> action) {
        synchronized (startActions) {
            if (!started.isDone()) {
                startActions.add(action);
                return;
            }
        }
        action.accept(started.join());
    }

    /** Runs the action when the context closes, while the server still runs. It may run twice. */
    void beforeClose(Runnable action) {
        closeActions.add(action);
    }

    /** Returns the server. Returns nothing before its bean exists, and if a test has replaced that by a mock. */
    Optional<PaxosServer> server() {
        return Optional.ofNullable(server);
    }

    /** Returns the server if it has started. */
    Optional<PaxosServer> startedServer() {
        return started.isDone() ? server() : Optional.empty();
    }

    void startServer() {
        server().ifPresent(prepared ->
                ((StartsAtFirstUse) prepared).deferredStart().startOnce());
    }

    /** Creates a directory that {@link #destroy} deletes. */
    Path newTemporaryDirectory() {
        try {
            Path directory = Files.createTempDirectory("paxos-");
            temporaryDirectory = directory;
            LOG.warn("paxos.temporary: this node runs alone, and its data in {} ends with the application", directory);
            return directory;
        } catch (IOException failed) {
            throw new PropertyException("paxos.temporary: cannot create a directory: " + failed, failed);
        }
    }

    /** Returns why the application takes no requests, for the admin port's probes. */
    List<String> readinessObstacles() {
        if (isClosing) {
            return List.of("the application shuts down");
        }
        return isRunning && acceptsTraffic ? List.of() : List.of("the application is starting, or refuses traffic");
    }

    /** Precedes the other listeners, which may block, or close what a leader task uses. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event instanceof ContextClosedEvent closed
                && closed.getApplicationContext().equals(context)) {
            isClosing = true;
            afterStart(running -> RunningServers.of(running).prepareToClose());
        } else if (event instanceof AvailabilityChangeEvent<?> change
                && change.getState() instanceof ReadinessState state) {
            acceptsTraffic = state == ReadinessState.ACCEPTING_TRAFFIC;
        }
    }

    @Override
    public void start() {
        startServer();
        if (temporaryDirectory != null) {
            server().ifPresent(ServerLifecycle::awaitLeadership);
        }
        isRunning = true;
    }

    /** Lets a test rely on {@code isLeader}. If the node does not become ready, the test's own calls report why. */
    private static void awaitLeadership(PaxosServer lone) {
        try {
            lone.awaitReady(TEMPORARY_START_MAX);
        } catch (PaxosException notReady) {
            LOG.debug("the temporary node is not ready", notReady);
        }
    }

    @Override
    public void stop() {
        isRunning = false;
        if (isClosing) {
            closeActions.forEach(Runnable::run);
        }
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    /** Spring does not close a bean that a post-processor has refused, so this closes the server again. */
    @Override
    public void destroy() throws IOException {
        closeActions.forEach(Runnable::run);
        server().ifPresent(PaxosServer::close);
        FileSystemUtils.deleteRecursively(temporaryDirectory);
    }
}
