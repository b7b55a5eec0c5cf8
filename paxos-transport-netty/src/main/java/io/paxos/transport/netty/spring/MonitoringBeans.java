// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.ReplicatedGroups;
import io.paxos.ReplicatedLog;
import io.paxos.internal.facade.RunningServers;
import io.paxos.micrometer.PaxosMetrics;
import io.paxos.opentelemetry.PaxosTracing;
import io.paxos.transport.netty.internal.report.ServerHealth;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.util.ReflectionUtils;

/** Reports the server to Spring. Each nested class is loaded only if the application has its library. */
final class MonitoringBeans {

    /**
     * The application is ready or live only if the server is too. Spring creates listeners early, and a state machine
     * may depend on this bean, so it looks up the server only when asked.
     */
    @Bean
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    ApplicationAvailabilityBean applicationAvailability(ObjectProvider<ServerLifecycle> lifecycle) {
        return new ApplicationAvailabilityBean() {
            @Override
            public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(
                    Class<S> type) {
                AvailabilityChangeEvent<S> last = super.getLastChangeEvent(type);
                AvailabilityState state = last == null ? null : last.getState();
                if (state == ReadinessState.ACCEPTING_TRAFFIC && !holds(lifecycle, MonitoringBeans::isAdmitted)) {
                    return new AvailabilityChangeEvent<>(this, type.cast(ReadinessState.REFUSING_TRAFFIC));
                }
                if (state == LivenessState.CORRECT
                        && !holds(lifecycle, server -> server.health().isLive())) {
                    return new AvailabilityChangeEvent<>(this, type.cast(LivenessState.BROKEN));
                }
                return last;
            }
        };
    }

    /** A test that has replaced the server by a mock needs none of its conditions. */
    private static boolean holds(ObjectProvider<ServerLifecycle> lifecycle, Predicate<PaxosServer> condition) {
        return lifecycle.getObject().server().stream().allMatch(condition);
    }

    /** Spring has one readiness for the traffic and for rolling updates. So it means what {@code /admitted} means. */
    private static boolean isAdmitted(PaxosServer server) {
        return server.isReady()
                && RunningServers.of(server).probes().admissionObstacles().isEmpty();
    }

    private static HealthBeans.Verdict healthOf(ServerLifecycle lifecycle) {
        PaxosServer server = lifecycle.startedServer().orElse(null);
        if (server == null) {
            return new HealthBeans.Verdict(lifecycle.server().isPresent() ? "OUT_OF_SERVICE" : "UNKNOWN", Map.of());
        }
        ServerHealth health = ServerHealth.of(server).forAdmission(server);
        List<String> reasons =
                health.reasons().stream().map(PropertyWording::translate).toList();
        String status = health.ready() ? "UP" : health.live() ? "OUT_OF_SERVICE" : "DOWN";
        return new HealthBeans.Verdict(status, new TreeMap<>(Map.of("reasons", reasons, "codes", health.codes())));
    }

    @ConditionalOnClass(name = HealthBeans.BOOT_4)
    @ConditionalOnProperty(name = "management.health.paxos.enabled", matchIfMissing = true)
    static final class Boot4Health {
        @Bean
        @ConditionalOnMissingBean(name = "paxosHealthIndicator")
        HealthIndicator paxosHealthIndicator(ServerLifecycle lifecycle) {
            return HealthBeans.Boot4.indicatorOf(() -> healthOf(lifecycle));
        }
    }

    @ConditionalOnClass(name = HealthBeans.BOOT_3)
    @ConditionalOnProperty(name = "management.health.paxos.enabled", matchIfMissing = true)
    static final class Boot3Health {
        @Bean
        @ConditionalOnMissingBean(name = "paxosHealthIndicator")
        org.springframework.boot.actuate.health.HealthIndicator paxosHealthIndicator(ServerLifecycle lifecycle) {
            return HealthBeans.Boot3.indicatorOf(() -> healthOf(lifecycle));
        }
    }

    @ConditionalOnClass(name = "io.micrometer.core.instrument.binder.MeterBinder")
    static final class Meters {
        /** The bean is null if a test has replaced the server by a mock. */
        @Bean
        @ConditionalOnMissingBean
        @Nullable
        PaxosMetrics paxosMetrics(ObjectProvider<PaxosServer> server, ServerLifecycle lifecycle) {
            PaxosServer bean = server.getIfAvailable();
            return lifecycle
                    .server()
                    .filter(real -> real.equals(bean))
                    .map(PaxosMetrics::new)
                    .orElse(null);
        }
    }

    /** A primary bean must not take the place of the application's own log, such as a client of another cluster. */
    @ConditionalOnClass(name = "io.opentelemetry.api.OpenTelemetry")
    static final class Spans {
        @Bean
        @Primary
        @ConditionalOnBean(PaxosNode.class)
        @ConditionalOnMissingBean(ignored = PaxosNode.class)
        ReplicatedLog paxosTracedLog(PaxosNode node, ObjectProvider<OpenTelemetry> telemetry) {
            return PaxosTracing.traceLog(node, telemetryOf(telemetry));
        }

        @Bean
        @Primary
        @ConditionalOnBean(PaxosHost.class)
        @ConditionalOnMissingBean(ignored = PaxosHost.class)
        ReplicatedGroups paxosTracedGroups(PaxosHost<?> host, ObjectProvider<OpenTelemetry> telemetry) {
            return PaxosTracing.traceGroups(host, telemetryOf(telemetry));
        }

        /** Without a bean, uses the global instance, which the Java agent provides. */
        static OpenTelemetry telemetryOf(ObjectProvider<OpenTelemetry> beans) {
            // Older versions only have get(), which would keep the application from setting the instance.
            Method global = ReflectionUtils.findMethod(GlobalOpenTelemetry.class, "getOrNoop");
            return beans.getIfAvailable(() -> global == null
                    ? OpenTelemetry.noop()
                    : (OpenTelemetry) Objects.requireNonNull(ReflectionUtils.invokeMethod(global, null)));
        }
    }
}
