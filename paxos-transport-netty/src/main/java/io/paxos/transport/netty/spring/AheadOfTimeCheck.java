// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import io.paxos.PaxosServer;
import io.paxos.transport.netty.client.PaxosClient;
import org.springframework.aot.AotDetector;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;

/**
 * Stops an application whose properties need a bean that Spring's AOT processing has left out. That processing
 * evaluates all conditions during the build. {@code META-INF/spring.factories} registers this listener.
 */
final class AheadOfTimeCheck implements ApplicationListener<ApplicationStartedEvent> {
    @Override
    public void onApplicationEvent(ApplicationStartedEvent event) {
        if (AotDetector.useGeneratedArtifacts()) {
            check(event.getApplicationContext());
        }
    }

    static void check(ApplicationContext context) {
        var properties = new PaxosProperties(context.getEnvironment());
        if (properties.startsServer() && context.getBeanNamesForType(PaxosServer.class).length == 0) {
            throw changedSinceTheBuild(properties.isTemporary() ? "temporary" : "auto-start");
        }
        if (ClientAutoConfiguration.isConfigured(properties)
                && context.getBeanNamesForType(PaxosClient.class).length == 0) {
            throw changedSinceTheBuild("remote.addresses");
        }
    }

    static PropertyException changedSinceTheBuild(String name) {
        return new PropertyException(
                "paxos." + name
                        + ": it decides which beans exist, so it must be the same during Spring's AOT processing",
                null);
    }
}
