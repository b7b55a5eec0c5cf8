// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import static java.util.function.Function.identity;

import io.paxos.internal.facade.Timeouts;
import io.paxos.tables.Tables;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import java.time.Duration;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Connects a {@link PaxosClient} if {@code paxos.remote.addresses} is set. An application may have a node too. */
@AutoConfiguration(after = PaxosAutoConfiguration.class)
@Conditional(ClientAutoConfiguration.IsWanted.class)
@ConditionalOnMissingBean(PaxosClient.class)
@Import({
    ClientMonitoringBeans.Boot4Health.class,
    ClientMonitoringBeans.Boot3Health.class,
    SecretMask.class,
    ClientMonitoringBeans.Meters.class,
    ClientMonitoringBeans.Spans.class
})
final class ClientAutoConfiguration {
    static final class IsWanted implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isConfigured(new PaxosProperties(context.getEnvironment()));
        }
    }

    static boolean isConfigured(PaxosProperties properties) {
        return properties.findList("remote.addresses", identity()).isPresent();
    }

    /** An injected {@code ReplicatedLog} is the application's own node, if it has one. */
    @Bean
    @Fallback
    PaxosClient paxosClient(Environment environment, ObjectProvider<PaxosCustomizer> customizers, BeanFactory beans) {
        var properties = new PaxosProperties(environment);
        new PropertyNames(properties).rejectUnknown("paxos.remote");
        PaxosClientBuilder client = PaxosClient.builder();
        properties.findList("remote.addresses", client::addresses);
        properties.find("remote.cluster", String.class, client::cluster);
        properties.find(
                "remote.timeout", Duration.class, timeout -> client.timeout(Timeouts.require("timeout", timeout)));
        properties.requireAtMostOne("remote.trust", "remote.trust-file", "remote.tls-bundle");
        properties.find("remote.trust", String.class, client::trust);
        properties.find("remote.trust-file", String.class, file -> client.trustFile(PropertyPaths.parse(file)));
        properties.find("remote.tls-bundle", String.class, name -> client.tls(BundleTrust.follow(beans, name)));
        if (properties.isSet("remote.user") || properties.isSet("remote.password")) {
            String password = properties.require("remote.password", String.class, identity());
            properties.require("remote.user", String.class, user -> client.login(user, password));
        }
        customizers.orderedStream().forEach(each -> each.client(client));
        return client.connect();
    }

    @Bean
    RemoteWorkersEnd paxosRemoteWorkersEnd(ApplicationContext context, @Qualifier("paxosClient") PaxosClient client) {
        return new RemoteWorkersEnd(context, client);
    }

    /** An application with a state machine gets its tables from {@link ServerBeans}. */
    @Bean
    @ConditionalOnMissingBean
    Tables paxosRemoteTables(@Qualifier("paxosClient") PaxosClient client) {
        return Tables.on(client);
    }
}
