// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.lock;

import io.paxos.examples.cli.HelpOption;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.AddressList;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that all client commands share. */
final class Servers {

    @Option(names = "--servers", required = true, paramLabel = "HOST:PORT", descriptionKey = "servers.servers")
    private List<String> servers = new ArrayList<>();

    @Mixin
    HelpOption help = new HelpOption();

    /**
     * Connects a client.
     *
     * @throws IllegalArgumentException if an address is malformed
     */
    LockClient connect(String owner) {
        PaxosClientBuilder builder = PaxosClient.builder();
        for (Address address : AddressList.parse("--servers", String.join(",", servers))) {
            builder.address(address.host(), address.port());
        }
        return new LockClient(builder.connect(), owner);
    }

    /** Connects a client that acquires no locks, and so needs no owner. */
    LockClient connect() {
        return connect("-");
    }
}
