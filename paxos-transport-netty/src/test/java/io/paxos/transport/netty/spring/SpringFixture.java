// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import static io.paxos.Eventually.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.Accounts;
import io.paxos.ReplicatedLog;
import io.paxos.transport.netty.Ports;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.BeansException;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** A context with the auto-configuration, and the properties of a cluster with one node. */
abstract class SpringFixture {
    final Map<String, Object> properties = new HashMap<>();
    final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    @TempDir
    Path home;

    @ImportAutoConfiguration({
        ApplicationAvailabilityAutoConfiguration.class,
        PaxosAutoConfiguration.class,
        ClientAutoConfiguration.class
    })
    static final class Application {}

    @BeforeEach
    void setProperties() {
        properties.put("paxos.auto-start", "true");
        properties.put("paxos.cluster", "bank");
        properties.put("paxos.node", "n1");
        properties.put("paxos.voters", "n1");
        properties.put("paxos.peers", "n1=127.0.0.1:" + Ports.free());
        properties.put("paxos.directory", home.resolve("data").toString());
        properties.put("paxos.format", "true");
    }

    @AfterEach
    void closeContext() {
        context.close();
    }

    void start(Class<?>... beans) {
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
        context.registerBean("application", Application.class);
        List.of(beans).forEach(context::register);
        context.refresh();
    }

    String failureOf(Class<?>... beans) {
        Throwable failure = assertThrows(BeansException.class, () -> start(beans));
        return new PropertyException.Analyzer().analyze(failure).getDescription();
    }

    void setVariables(Map<String, Object> variables) {
        var source = new SystemEnvironmentPropertySource("systemEnvironment", variables);
        context.getEnvironment().getPropertySources().replace(source.getName(), source);
    }

    static long deposit(ReplicatedLog log) {
        return Accounts.balanceIn(log.submitAndWait(Accounts.add("ann", 5), TIMEOUT));
    }
}
