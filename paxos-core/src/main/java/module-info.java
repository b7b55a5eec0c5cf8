// SPDX-License-Identifier: Apache-2.0
/**
 * The replicated log. Begin with {@link io.paxos.PaxosNode} for one log, or with {@link io.paxos.PaxosHost} for groups.
 *
 * <p>The packages that are exported to all modules are the API. Everything else can change in any version.
 */
@SuppressWarnings("module") // the targets of the qualified exports are compiled later
module io.paxos {
    requires java.management;
    requires org.slf4j;
    // Optional: without it, the node emits no events for the Flight Recorder.
    requires static jdk.jfr;
    // Optional: without it, the journal writes through the page cache.
    requires static jdk.unsupported;
    // Optional: only the package io.paxos.micrometer uses it.
    requires static micrometer.core;
    // Optional: only the package io.paxos.opentelemetry uses these two.
    requires static io.opentelemetry.api;
    requires static io.opentelemetry.context;
    // Optional: only the package io.paxos.sqlite uses these two.
    requires static java.sql;
    requires static org.xerial.sqlitejdbc;
    // Optional: only the package io.paxos.rocksdb uses it.
    requires static rocksdbjni;
    // Optional: only the JSON codec uses one of these two.
    requires static tools.jackson.databind;
    requires static com.fasterxml.jackson.databind;
    requires static org.jspecify;

    exports io.paxos;
    exports io.paxos.consumer;
    exports io.paxos.journal;
    exports io.paxos.message;
    exports io.paxos.micrometer;
    exports io.paxos.model;
    exports io.paxos.opentelemetry;
    exports io.paxos.rocksdb;
    exports io.paxos.snapshot;
    exports io.paxos.sqlite;
    exports io.paxos.tables;
    exports io.paxos.testing;
    exports io.paxos.transaction;
    exports io.paxos.transport;
    exports io.paxos.typed;
    exports io.paxos.internal.base to
            io.paxos.simulation,
            io.paxos.transport.netty;
    exports io.paxos.internal.base.admission to
            io.paxos.simulation,
            io.paxos.transport.netty;
    exports io.paxos.internal.base.health to
            io.paxos.transport.netty;
    exports io.paxos.internal.base.jvm to
            io.paxos.simulation,
            io.paxos.transport.netty;
    exports io.paxos.internal.base.log to
            io.paxos.transport.netty;
    exports io.paxos.internal.facade to
            io.paxos.transport.netty;
    exports io.paxos.internal.facade.host to
            io.paxos.transport.netty;
    exports io.paxos.internal.facade.node to
            io.paxos.transport.netty;
    exports io.paxos.internal.facade.routed to
            io.paxos.transport.netty;
    exports io.paxos.internal.group to
            io.paxos.simulation;
    exports io.paxos.internal.group.exchange to
            io.paxos.simulation,
            io.paxos.transport.netty;
    exports io.paxos.internal.group.sender to
            io.paxos.simulation,
            io.paxos.transport.netty;
    exports io.paxos.internal.host to
            io.paxos.simulation;
    exports io.paxos.internal.host.agent to
            io.paxos.simulation;
    exports io.paxos.internal.host.backup to
            io.paxos.simulation;
    exports io.paxos.internal.host.courier to
            io.paxos.simulation;
    exports io.paxos.internal.host.link to
            io.paxos.simulation;
    exports io.paxos.internal.host.placement to
            io.paxos.simulation,
            io.paxos.transport.netty;
    exports io.paxos.internal.host.relay to
            io.paxos.simulation;
    exports io.paxos.internal.hostlog to
            io.paxos.simulation;
    exports io.paxos.internal.journal to
            io.paxos.simulation;
    exports io.paxos.internal.message to
            io.paxos.simulation,
            io.paxos.transport.netty;
    exports io.paxos.internal.model to
            io.paxos.simulation,
            io.paxos.transport.netty;
    exports io.paxos.internal.node.apply to
            io.paxos.simulation;
    exports io.paxos.internal.node.apply.store to
            io.paxos.simulation;
    exports io.paxos.internal.node.backup to
            io.paxos.simulation;
    exports io.paxos.internal.node.callback to
            io.paxos.simulation,
            io.paxos.transport.netty;
    exports io.paxos.internal.node.client to
            io.paxos.simulation,
            io.paxos.transport.netty;
    exports io.paxos.internal.node.driver to
            io.paxos.simulation;
    exports io.paxos.internal.node.driver.command to
            io.paxos.simulation;
    exports io.paxos.internal.node.driver.failure to
            io.paxos.simulation;
    exports io.paxos.internal.node.driver.member to
            io.paxos.simulation;
    exports io.paxos.internal.node.driver.read to
            io.paxos.simulation;
    exports io.paxos.internal.node.driver.state to
            io.paxos.simulation;
    exports io.paxos.internal.node.event to
            io.paxos.simulation;
    exports io.paxos.internal.node.failure to
            io.paxos.simulation;
    exports io.paxos.internal.node.figures to
            io.paxos.simulation;
    exports io.paxos.internal.node.time to
            io.paxos.simulation;
    exports io.paxos.internal.node.work to
            io.paxos.simulation;
    exports io.paxos.internal.protocol to
            io.paxos.simulation;
    exports io.paxos.internal.transport to
            io.paxos.simulation,
            io.paxos.transport.netty;
    exports io.paxos.internal.session to
            io.paxos.simulation,
            io.paxos.transport.netty;
    exports io.paxos.internal.snapshot to
            io.paxos.simulation;
    exports io.paxos.internal.storage to
            io.paxos.simulation;
}
