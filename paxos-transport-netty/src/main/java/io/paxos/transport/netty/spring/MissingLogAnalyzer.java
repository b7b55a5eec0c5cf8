// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import io.paxos.PaxosServer;
import io.paxos.ReplicatedLog;
import io.paxos.tables.Tables;
import io.paxos.transport.netty.client.PaxosClient;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.annotation.Order;

/** Names the missing properties if an application needs a log, and has none. Precedes Spring's own analysis. */
@Order(0)
final class MissingLogAnalyzer extends AbstractFailureAnalyzer<NoSuchBeanDefinitionException> {
    @Override
    protected @Nullable FailureAnalysis analyze(Throwable failure, NoSuchBeanDefinitionException cause) {
        Class<?> type = cause.getBeanType();
        if (type == null || cause.getNumberOfBeansFound() > 0) {
            return null;
        }
        String remedy = remedyFor(type);
        return remedy == null
                ? null
                : new FailureAnalysis(
                        "The application needs a " + type.getSimpleName() + " bean, and has none. " + remedy,
                        PropertyException.ACTION,
                        cause);
    }

    private static @Nullable String remedyFor(Class<?> type) {
        if (type == Tables.class) {
            return "Declare a TableMachine bean and set paxos.auto-start=true, or set paxos.remote.addresses";
        }
        if (type == PaxosClient.class) {
            return "Set paxos.remote.addresses";
        }
        if (type == ReplicatedLog.class) {
            return "Declare a StateMachine bean and set paxos.auto-start=true, or set paxos.remote.addresses";
        }
        return PaxosServer.class.isAssignableFrom(type)
                ? "Declare a StateMachine bean, and set paxos.auto-start=true. A host also needs paxos.groups"
                : null;
    }
}
