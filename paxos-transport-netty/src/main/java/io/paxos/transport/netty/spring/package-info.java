// SPDX-License-Identifier: Apache-2.0
/**
 * Starts a node or a host in a Spring Boot application, version 3.5 or 4. See {@code docs/one-log/spring-boot.md}. No
 * other package may use this one, because the library must run without Spring.
 *
 * <p>The auto-configuration needs {@code paxos.auto-start=true}, and one of these beans:
 *
 * <ul>
 *   <li>A {@link io.paxos.StateMachine} gives a {@link io.paxos.PaxosNode}. The node closes a state machine on disk,
 *       so declare that with {@code @Bean(destroyMethod = "")}.
 *   <li>An {@code IntFunction<YourStateMachine>} and {@code paxos.groups} give a {@link io.paxos.PaxosHost}. The
 *       function gets a group's number, and returns a new state machine each time.
 * </ul>
 *
 * <p>{@link io.paxos.transport.netty.spring.TemporaryNode} gives a test its own node. {@code paxos.remote.addresses}
 * gives a {@link io.paxos.transport.netty.client.PaxosClient}, also without a state machine.
 *
 * <p>It starts no server if the application declares its own node or host. Unknown properties stop the start.
 * So does an environment variable that begins like a property, such as {@code PAXOS_ADMIN_PROT}. Exempt are the
 * variables that Kubernetes adds for a service, and those that a {@code paxos.*} property uses in a placeholder.
 *
 * <p>If the application has an {@code OpenTelemetry} bean, the injected {@link io.paxos.ReplicatedLog} or
 * {@link io.paxos.ReplicatedGroups} creates {@linkplain io.paxos.opentelemetry.PaxosTracing spans}. That bean is
 * missing if the application declares another of its type. The node and the host themselves create no spans.
 */
package io.paxos.transport.netty.spring;
