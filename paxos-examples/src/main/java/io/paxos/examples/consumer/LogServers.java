// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.consumer;

import io.paxos.LogTrimmedException;
import io.paxos.OtherLogException;
import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.kv.LogFamily;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.examples.login.LoginOptions;
import io.paxos.examples.login.ServerLogin;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import io.paxos.transport.netty.client.RemoteReadException;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.AddressList;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Connects the {@code log} commands to their servers, and words the failures for an operator. */
abstract class LogServers {

    /** The work of one command. */
    interface ReaderTask {
        /** Returns the exit code. */
        int run(LogFamily logs) throws IOException, InterruptedException, OperatorException;
    }

    static final class RequiredServers extends LogServers {
        @Option(names = "--servers", required = true, paramLabel = "HOST:PORT", descriptionKey = "log-servers.servers")
        private List<String> servers = new ArrayList<>();

        @Override
        List<String> addresses() {
            return servers;
        }
    }

    /** For a command that has other sources too. */
    static final class OptionalServers extends LogServers {
        @Option(names = "--servers", paramLabel = "HOST:PORT", descriptionKey = "log-servers.servers")
        private List<String> servers = new ArrayList<>();

        @Override
        List<String> addresses() {
            return servers;
        }
    }

    @Option(names = "--group", paramLabel = "N", descriptionKey = "log-servers.group")
    private @Nullable Integer group;

    @Option(names = "--only-group")
    private boolean isOnlyGroup;

    @Mixin
    LoginOptions login = new LoginOptions();

    abstract List<String> addresses();

    boolean isSet() {
        return !addresses().isEmpty();
    }

    boolean hasGroup() {
        return group != null;
    }

    /** Runs the task with a new client, and returns its exit code. */
    int run(ReaderTask task) throws IOException, InterruptedException, OperatorException {
        OptionRange.requireIfSet("--group", group, 1, PlacementSettings.GROUP_NUMBER_MAX);
        try (PaxosClient client = connect()) {
            return runUnwrapped(task, new LogFamily(client, group, !isOnlyGroup));
        } catch (IllegalArgumentException invalid) {
            throw new BadFlagException(invalid.getMessage());
        } catch (LogTrimmedException | OtherLogException | RemoteReadException failed) {
            throw new OperatorException(withOptionNames(failed));
        }
    }

    private PaxosClient connect() {
        LoginOptions.requireNoLogin("--servers", String.join(",", addresses()));
        PaxosClientBuilder builder = login.read().applyTo(PaxosClient.builder());
        for (Address address : AddressList.parse("--servers", String.join(",", addresses()))) {
            builder.address(address.host(), address.port());
        }
        return builder.connect();
    }

    private static int runUnwrapped(ReaderTask task, LogFamily logs)
            throws IOException, InterruptedException, OperatorException {
        try {
            return task.run(logs);
        } catch (CompletionException wrapper) {
            throw wrapper.getCause() instanceof RuntimeException cause ? cause : wrapper;
        }
    }

    /** The library's messages name Java methods, which an operator cannot call. */
    private static String withOptionNames(Exception failure) {
        return ServerLogin.withOptionNames(String.valueOf(failure.getMessage()))
                .replace("call logReads(true)", "start it with --log-reads, or call logReads(true)")
                .replace("start a new reader with reader()", "start again, and copy into a new file")
                .replace("call forKey or group", "choose one with --group")
                .replace("logRetainedBytesMax", "--log-retained-bytes-max")
                .replace("logRetainedBytes", "--log-retained-bytes");
    }
}
