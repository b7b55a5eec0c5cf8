// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import static java.util.function.Function.identity;

import io.paxos.FailedCommand;
import io.paxos.HostBuilder;
import io.paxos.NodeBuilder;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.StateMachine;
import io.paxos.internal.base.log.Loggers;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.internal.member.NettyExtensions;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/** Builds the node or the host from the properties. {@link ServerLifecycle} starts it. */
final class ServerBeans {
    static final ResolvableType FACTORY =
            ResolvableType.forType(new ParameterizedTypeReference<IntFunction<? extends StateMachine>>() {});

    private final PaxosProperties properties;
    private final List<PaxosCustomizer> customizers;
    private final BeanFactory beans;
    private final ServerLifecycle lifecycle;
    private final boolean isTemporary;

    ServerBeans(
            Environment environment,
            ObjectProvider<PaxosCustomizer> customizers,
            BeanFactory beans,
            ServerLifecycle lifecycle) {
        this.properties = new PaxosProperties(environment);
        this.customizers = customizers.orderedStream().toList();
        this.beans = beans;
        this.lifecycle = lifecycle;
        this.isTemporary = properties.isTemporary();
        checkNames(new PropertyNames(properties));
        if (!properties.startsServer()) {
            throw AheadOfTimeCheck.changedSinceTheBuild("auto-start");
        }
    }

    private static void checkNames(PropertyNames names) {
        names.rejectUnknown("paxos");
        List<String> ignored = names.unknownVariables("paxos");
        if (!ignored.isEmpty()) {
            Loggers.of(PaxosProperties.class)
                    .warn("the node ignores the variables {}; its properties are {}", ignored, PropertyNames.ALL);
        }
    }

    /** Matches if {@code paxos.groups} is set. */
    static final class HasGroups implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return new PaxosProperties(context.getEnvironment())
                    .find("groups", String.class, value -> !value.equalsIgnoreCase("false"))
                    .orElse(false);
        }
    }

    /** A member must vote even if the application makes its beans lazy. */
    @Bean
    @Lazy(false)
    @Conditional(HasGroups.class)
    <M extends StateMachine> PaxosHost<M> paxosHost() {
        IntFunction<M> machines = beans.<IntFunction<M>>getBeanProvider(FACTORY).getIfAvailable();
        if (machines == null) {
            throw new PropertyException(
                    "paxos.groups: it needs a bean of the type IntFunction<YourStateMachine>", null);
        }
        if (isOn("auto-join")) {
            throw new PropertyException(
                    "paxos.auto-join: it works only with one log; remove it, or paxos.groups", null);
        }
        HostBuilder<M> host = PaxosHost.builder(machines);
        properties.require("groups", Integer.class, host::groups);
        MemberSetup member = readMember();
        host.cluster(member.cluster())
                .node(member.node())
                .hosts(member.voters())
                .directory(member.directory());
        readFormat(host::formatIfEmpty);
        host.join(isOn("join"));
        if (isTemporary) {
            host.replicas(1);
        }
        host.transport(build(member.transport())).eachReplica(this::customize);
        customizers.forEach(each -> each.host(host));
        return manage(host::prepare);
    }

    @Bean
    @Lazy(false)
    @ConditionalOnMissingBean(PaxosServer.class)
    PaxosNode paxosNode(ObjectProvider<StateMachine> machines) {
        StateMachine machine = machines.getIfAvailable();
        if (machine == null) {
            throw new PropertyException("paxos.groups: missing; a factory of state machines needs it", null);
        }
        if (properties.findNumber("groups", identity()).isPresent()) {
            throw AheadOfTimeCheck.changedSinceTheBuild("groups");
        }
        if (!ClassUtils.getUserClass(machine).equals(machine.getClass())) { // Its final methods would see empty fields.
            throw new PropertyException(
                    "the state machine is a Spring proxy; move the methods with annotations such as"
                            + " @Async or @Transactional to another bean",
                    null);
        }
        if (isTemporary && machine instanceof TableMachine tables) {
            tables.runFunctionsTwice();
        }
        MemberSetup member = readMember();
        NodeBuilder node = PaxosNode.builder().stateMachine(machine);
        node.cluster(member.cluster())
                .node(member.node())
                .voters(member.voters())
                .directory(member.directory());
        readFormat(node::formatIfEmpty);
        node.autoJoin(isOn("auto-join")).join(isOn("join"));
        customize(node.transport(build(member.transport())));
        return manage(node::prepare);
    }

    /**
     * The declared type of the state machine's bean may hide that it is a {@link TableMachine}. So this bean always
     * exists, and is null for any other machine.
     */
    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnBean(StateMachine.class)
    @Nullable
    Tables paxosTables(
            ObjectProvider<StateMachine> machines,
            ObjectProvider<PaxosServer> server,
            ObjectProvider<PaxosClient> clients,
            ListableBeanFactory all) {
        if (!(machines.getIfUnique() instanceof TableMachine machine)) {
            PaxosClient client = ClientAutoConfiguration.isConfigured(properties) ? clients.getIfUnique() : null;
            return client == null ? null : Tables.on(client);
        }
        server.ifAvailable(_ -> {}); // Spring then closes the users of the tables before the node.
        return machine.tablesAfter(() -> {
            machine.declare(TableConstants.findIn(all)); // A bean can start the node before the others exist.
            lifecycle.startServer();
        });
    }

    /** A node gets no request before it is ready, so the first use of a table would come too late for a deployment. */
    @Bean
    @Lazy(false)
    SmartInitializingSingleton paxosTableConstants(ObjectProvider<StateMachine> machines, ListableBeanFactory all) {
        return () -> {
            if (machines.getIfUnique() instanceof TableMachine machine) {
                machine.declare(TableConstants.findIn(all));
            }
        };
    }

    /** A temporary member ignores the properties that concern its place in a real cluster. */
    private boolean isOn(String membershipFlag) {
        return !isTemporary && properties.isOn(membershipFlag);
    }

    private void readFormat(Consumer<Boolean> formatIfEmpty) {
        if (isTemporary) {
            formatIfEmpty.accept(true);
        } else {
            properties.find("format", Boolean.class, identity()).ifPresent(formatIfEmpty);
        }
    }

    private MemberSetup readMember() {
        return isTemporary
                ? MemberSetup.temporary(lifecycle.newTemporaryDirectory())
                : MemberSetup.read(properties, beans);
    }

    private NettyTransport build(NettyTransportBuilder transport) {
        customizers.forEach(each -> each.transport(transport));
        NettyTransport built = PropertyWording.explaining(transport::build);
        if (!isTemporary && properties.findNumber("client-port", identity()).isPresent()) {
            properties
                    .find("client-host", String.class, identity())
                    .ifPresent(NettyExtensions.of(built)::useClientHost);
        }
        return built;
    }

    private void customize(NodeBuilder node) {
        properties.find("submit-timeout", Duration.class, node::submitTimeout);
        properties.find("heartbeat", Duration.class, node::heartbeat);
        properties.find(
                "election-timeout", Duration.class, min -> node.electionTimeout(min, min.plus(min.dividedBy(2))));
        properties.find("automatic-release-max", Integer.class, node::automaticReleaseMax);
        properties.find("on-failed-command", FailedCommand.Policy.class, node::onFailedCommand);
        customizers.forEach(each -> each.node(node));
    }

    private <S extends PaxosServer> S manage(Supplier<S> preparation) {
        // Spring closes this bean before the admin port, which has answered probes since before a long restore.
        // An admin port with another name belongs to the application, and may depend on this bean.
        if (beans.containsBean(PortBeans.ADMIN_BEAN)
                && beans.getBean(PortBeans.ADMIN_BEAN) instanceof AdminServer admin) {
            lifecycle.afterStart(admin::attach);
        }
        S server = PropertyWording.explaining(preparation);
        lifecycle.manage(server);
        return server;
    }
}
