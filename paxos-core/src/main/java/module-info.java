// SPDX-License-Identifier: Apache-2.0
/**
 * The replicated log. Begin with {@link io.paxos.PaxosNode} for one log, or with {@link io.paxos.PaxosHost} for groups.
 *
 * <p>The packages that are exported to all modules are the API, except for the types that are marked
 * {@link io.paxos.model.Internal}. Everything else can change in any version.
 */
@SuppressWarnings("module") // the target of the qualified exports is compiled later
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
    // Optional: only the JVMs that StateMachineCheck starts use it.
    requires static java.instrument;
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
    exports io.paxos.simulation;
    exports io.paxos.simulation.check;
    exports io.paxos.simulation.property;
    exports io.paxos.simulation.report;
    exports io.paxos.simulation.trace;
    exports io.paxos.snapshot;
    exports io.paxos.sqlite;
    exports io.paxos.tables;
    exports io.paxos.testing;
    exports io.paxos.transaction;
    exports io.paxos.transport;
    exports io.paxos.typed;
    exports io.paxos.internal.base to
            io.paxos.transport.netty;
    exports io.paxos.internal.base.admission to
            io.paxos.transport.netty;
    exports io.paxos.internal.base.health to
            io.paxos.transport.netty;
    exports io.paxos.internal.base.jvm to
            io.paxos.transport.netty;
    exports io.paxos.internal.facade to
            io.paxos.transport.netty;
    exports io.paxos.internal.group.exchange to
            io.paxos.transport.netty;
    exports io.paxos.internal.group.sender to
            io.paxos.transport.netty;
    exports io.paxos.internal.host.placement to
            io.paxos.transport.netty;
    exports io.paxos.internal.message to
            io.paxos.transport.netty;
    exports io.paxos.internal.model to
            io.paxos.transport.netty;
    exports io.paxos.internal.node.callback to
            io.paxos.transport.netty;
    exports io.paxos.internal.node.client to
            io.paxos.transport.netty;
    exports io.paxos.internal.session to
            io.paxos.transport.netty;
}
