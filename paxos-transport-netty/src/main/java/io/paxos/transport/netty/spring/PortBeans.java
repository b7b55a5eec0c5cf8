// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import static java.util.function.Function.identity;

import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.internal.base.InvalidSettingException;
import io.paxos.transport.netty.ClientGuard;
import io.paxos.transport.netty.GroupGuard;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.admin.AdminServerBuilder;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.NettyClientEndpointBuilder;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/**
 * Opens the admin port and the port for remote clients. Each bean is null without its property. A condition would be
 * simpler, but Spring's AOT processing evaluates conditions during the build.
 */
final class PortBeans {
    static final String ADMIN_BEAN = "paxosAdminServer";

    private static final String LOOPBACK = "127.0.0.1";

    private final PaxosProperties properties;
    private final List<PaxosCustomizer> customizers;
    private final ServerLifecycle lifecycle;

    PortBeans(Environment environment, ObjectProvider<PaxosCustomizer> customizers, ServerLifecycle lifecycle) {
        this.properties = new PaxosProperties(environment);
        this.customizers = customizers.orderedStream().toList();
        this.lifecycle = lifecycle;
    }

    /** The port opens before the node starts, so that it answers probes while a large state is restored. */
    @Bean(ADMIN_BEAN)
    @Lazy(false)
    @ConditionalOnMissingBean
    @Nullable
    AdminServer paxosAdminServer(BeanFactory beans) {
        AdminServerBuilder admin = addressOf("admin", AdminServer::on);
        if (admin == null) {
            return null;
        }
        properties.find("admin-secret", String.class, admin::secret);
        properties.find("admin-tls-bundle", String.class, name -> admin.tlsFrom(BundleSource.of(beans, name, false)));
        admin.readiness(lifecycle::readinessObstacles);
        customizers.forEach(each -> each.admin(admin));
        try {
            return admin.start();
        } catch (IOException failed) {
            throw new PropertyException("paxos.admin-host or paxos.admin-port: " + failed.getMessage(), failed);
        }
    }

    /** An application with its own endpoint may use the property for that one. */
    @Bean
    @Lazy(false)
    @ConditionalOnMissingBean(NettyClientEndpoint.class)
    @Nullable
    ClientPort paxosClientPort(BeanFactory beans) {
        NettyClientEndpointBuilder endpoint = addressOf("client", NettyClientEndpoint::on);
        if (endpoint == null) {
            return null;
        }
        properties.find(
                "client-tls-bundle", String.class, name -> endpoint.tlsFrom(BundleSource.of(beans, name, false)));
        endpoint.tlsOptional(properties.isOn("client-tls-optional")).openToAll(properties.isOn("client-open-to-all"));
        addGuards(endpoint, beans);
        customizers.forEach(each -> each.endpoint(endpoint));
        var port = new ClientPort(endpoint);
        lifecycle.afterStart(port::open);
        lifecycle.beforeClose(port::close);
        return port;
    }

    /** A guard that is declared but unused would admit everyone, so the start fails instead. */
    private static void addGuards(NettyClientEndpointBuilder endpoint, BeanFactory beans) {
        ClientGuard logins = onlyBean(beans, ClientGuard.class);
        GroupGuard groups = onlyBean(beans, GroupGuard.class);
        if (logins == null && groups != null) {
            throw new PropertyException("a GroupGuard bean also needs a ClientGuard bean, which checks logins", null);
        } else if (logins != null && groups != null) {
            endpoint.guard(logins, groups);
        } else if (logins != null) {
            endpoint.guard(logins);
        }
    }

    private static <T> @Nullable T onlyBean(BeanFactory beans, Class<T> type) {
        try {
            return beans.getBeanProvider(type).getIfAvailable();
        } catch (NoUniqueBeanDefinitionException several) {
            throw new PropertyException(
                    "the client port uses one " + type.getSimpleName() + ", but there are the beans "
                            + several.getBeanNamesFound() + "; mark one with @Primary",
                    several);
        }
    }

    /** Creates the endpoint's bean only for an application that asks for it, because that starts the node. */
    @Bean(destroyMethod = "")
    @Lazy
    @ConditionalOnBean(ClientPort.class)
    @Nullable
    NettyClientEndpoint paxosClientEndpoint(ObjectProvider<ClientPort> port, ObjectProvider<PaxosServer> server) {
        ClientPort configured = port.getIfAvailable();
        if (configured == null || server.getIfAvailable() == null) {
            return null;
        }
        lifecycle.startServer();
        return configured.endpoint;
    }

    /** A temporary member takes a free port on loopback. */
    private <B> @Nullable B addressOf(String kind, BiFunction<String, Integer, B> builder) {
        String host = properties.find(kind + "-host", String.class, identity()).orElse(LOOPBACK);
        return properties
                .findNumber(
                        kind + "-port",
                        port -> properties.isTemporary() ? builder.apply(LOOPBACK, 0) : builder.apply(host, port))
                .orElse(null);
    }

    /** The port for remote clients, which can open only after the node has started. */
    static final class ClientPort {
        private final NettyClientEndpointBuilder builder;
        private volatile @Nullable NettyClientEndpoint endpoint;

        private ClientPort(NettyClientEndpointBuilder builder) {
            this.builder = builder;
        }

        private void open(PaxosServer server) {
            try {
                endpoint = server instanceof PaxosHost<?> host
                        ? builder.gateways(host.clients()).start()
                        : builder.gateway(((PaxosNode) server).clients()).start();
            } catch (IOException failed) {
                throw new PropertyException("paxos.client-host or paxos.client-port: " + failed.getMessage(), failed);
            } catch (InvalidSettingException open) {
                throw new PropertyException(describeOpenPort(open.settings()), open);
            }
        }

        private static String describeOpenPort(List<String> missing) {
            String text = "paxos.client-host: other machines can reach the client port, so it needs TLS and logins.";
            if (missing.contains("secret")) {
                text += " Create a secret with `" + ClusterSecret.COMMAND
                        + "`, and set paxos.secret-file on every node. Or set paxos.client-tls-bundle.";
            }
            if (missing.contains("guard")) {
                text += " Declare one bean of the type ClientGuard, which checks the logins.";
            }
            return text + " If the network protects the port, set paxos.client-"
                    + (missing.contains("guard") ? "open-to-all" : "tls-optional") + "=true instead";
        }

        private void close() {
            Optional.ofNullable(endpoint).ifPresent(NettyClientEndpoint::close);
        }
    }
}
