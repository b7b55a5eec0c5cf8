// SPDX-License-Identifier: Apache-2.0
/** The socket transport between members of a replicated log, on Netty. */
module io.paxos.transport.netty {
    requires transitive io.paxos;
    // An application may supply its own event loops and allocator.
    requires transitive io.netty.buffer;
    requires transitive io.netty.transport;
    requires io.netty.codec;
    requires io.netty.codec.http;
    requires io.netty.common;
    requires io.netty.handler;
    requires java.management;
    requires org.slf4j;
    requires static io.netty.transport.classes.epoll;
    requires static io.netty.transport.unix.common;
    requires static jdk.net;
    requires static org.jspecify;
    // Optional: only the package io.paxos.transport.netty.spring uses these.
    requires static com.fasterxml.jackson.annotation;
    requires static io.opentelemetry.api;
    requires static micrometer.core;
    requires static spring.beans;
    requires static spring.boot;
    requires static spring.boot.actuator;
    requires static spring.boot.autoconfigure;
    requires static spring.boot.health;
    requires static spring.context;
    requires static spring.core;

    exports io.paxos.transport.netty;
    exports io.paxos.transport.netty.admin;
    exports io.paxos.transport.netty.client;
    exports io.paxos.transport.netty.spring;

    // Spring creates the beans by reflection.
    opens io.paxos.transport.netty.spring;
}
