// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.opentelemetry.api.OpenTelemetry;
import io.paxos.PaxosException;
import io.paxos.ReplicatedLog;
import io.paxos.opentelemetry.PaxosTracing;
import io.paxos.transport.netty.client.PaxosClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;

/** Reports the remote client to Spring. Each nested class is loaded only if the application has its library. */
final class ClientMonitoringBeans {
    private static final String CLIENT = "paxosClient";
    private static final Duration HEALTH_WAIT = Duration.ofSeconds(1);

    private ClientMonitoringBeans() {}

    /** The application's readiness ignores this, because an outage of the cluster would remove all its instances. */
    private static HealthBeans.Verdict healthOf(PaxosClient client) {
        try {
            client.awaitReady(HEALTH_WAIT);
            return new HealthBeans.Verdict("UP", Map.of("reasons", List.of()));
        } catch (PaxosException unready) {
            return new HealthBeans.Verdict("DOWN", Map.of("reasons", List.of(String.valueOf(unready.getMessage()))));
        }
    }

    @ConditionalOnClass(name = HealthBeans.BOOT_4)
    @ConditionalOnProperty(name = "management.health.paxos-client.enabled", matchIfMissing = true)
    static final class Boot4Health {
        @Bean
        @ConditionalOnMissingBean(name = "paxosClientHealthIndicator")
        HealthIndicator paxosClientHealthIndicator(@Qualifier(CLIENT) PaxosClient client) {
            return HealthBeans.Boot4.indicatorOf(() -> healthOf(client));
        }
    }

    @ConditionalOnClass(name = HealthBeans.BOOT_3)
    @ConditionalOnProperty(name = "management.health.paxos-client.enabled", matchIfMissing = true)
    static final class Boot3Health {
        @Bean
        @ConditionalOnMissingBean(name = "paxosClientHealthIndicator")
        org.springframework.boot.actuate.health.HealthIndicator paxosClientHealthIndicator(
                @Qualifier(CLIENT) PaxosClient client) {
            return HealthBeans.Boot3.indicatorOf(() -> healthOf(client));
        }
    }

    @ConditionalOnClass(name = "io.micrometer.core.instrument.binder.MeterBinder")
    static final class Meters {
        @Bean
        MeterBinder paxosClientMetrics(@Qualifier(CLIENT) PaxosClient client) {
            return registry -> {
                for (String outcome : List.of("done", "refused", "unknown")) {
                    FunctionCounter.builder("paxos.client.commands", client, each -> countOf(each, outcome))
                            .description("Commands of the remote client, by their outcome")
                            .tag("outcome", outcome)
                            .register(registry);
                }
            };
        }

        private static double countOf(PaxosClient client, String outcome) {
            return client.counterValues()
                    .getOrDefault("commands." + outcome, 0L)
                    .doubleValue();
        }
    }

    @ConditionalOnClass(name = "io.opentelemetry.api.OpenTelemetry")
    static final class Spans {
        @Bean
        @Primary
        @ConditionalOnMissingBean(ignored = PaxosClient.class)
        ReplicatedLog paxosTracedClient(
                @Qualifier(CLIENT) PaxosClient client, ObjectProvider<OpenTelemetry> telemetry) {
            return PaxosTracing.traceLog(client, MonitoringBeans.Spans.telemetryOf(telemetry));
        }
    }
}
