// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import io.paxos.PaxosServer;
import io.paxos.StateMachine;
import io.paxos.internal.base.log.Loggers;
import io.paxos.transport.netty.spring.MonitoringBeans.Boot3Health;
import io.paxos.transport.netty.spring.MonitoringBeans.Boot4Health;
import io.paxos.transport.netty.spring.MonitoringBeans.Meters;
import io.paxos.transport.netty.spring.MonitoringBeans.Spans;
import java.util.Objects;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.context.annotation.Import;
import org.springframework.core.ResolvableType;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Decides whether the library adds any beans. The imported classes have no annotation that a scan would find. */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
@Conditional(PaxosAutoConfiguration.IsWanted.class)
@Import({
    ServerLifecycle.class,
    PortBeans.class,
    ServerBeans.class,
    MonitoringBeans.class,
    Boot4Health.class,
    Boot3Health.class,
    SecretMask.class,
    Meters.class,
    Spans.class
})
final class PaxosAutoConfiguration {

    /** Leaves an application alone if it starts its own server, or has not asked for a start. */
    static final class IsWanted implements ConfigurationCondition {
        @Override
        public ConfigurationPhase getConfigurationPhase() {
            return ConfigurationPhase.REGISTER_BEAN;
        }

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            ListableBeanFactory beans = Objects.requireNonNull(context.getBeanFactory());
            var properties = new PaxosProperties(context.getEnvironment());
            if (has(beans, ResolvableType.forClass(PaxosServer.class))) {
                return false;
            }
            boolean hasMachine =
                    has(beans, ResolvableType.forClass(StateMachine.class)) || has(beans, ServerBeans.FACTORY);
            if (!hasMachine && properties.isOn("auto-start")) {
                throw new PropertyException("paxos.auto-start: it needs a bean of the type StateMachine", null);
            }
            if (hasMachine && properties.lacksAutoStart()) {
                Loggers.of(PaxosProperties.class)
                        .warn("paxos.auto-start: missing, so no node starts."
                                + " Set it to false if your own code starts one");
            }
            return hasMachine && properties.startsServer();
        }

        private static boolean has(ListableBeanFactory beans, ResolvableType type) {
            return beans.getBeanNamesForType(type, true, false).length > 0;
        }
    }
}
