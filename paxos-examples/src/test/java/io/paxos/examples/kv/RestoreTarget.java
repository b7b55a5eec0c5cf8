// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.cli.ParsedOptions;
import io.paxos.transport.netty.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The only server of the new cluster {@code restored}, into which a test restores sample data. */
final class RestoreTarget {

    private RestoreTarget() {}

    /** Starts the server in this JVM, on the directory {@code restored} below {@code home}. */
    static KvServer start(Path home, int port, String... more) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(
                "--id=n1",
                "--cluster=n1=127.0.0.1:" + Ports.free(),
                "--cluster-name=restored",
                "--data=" + home.resolve("restored"),
                "--port=" + port));
        arguments.addAll(List.of(more));
        return ParsedOptions.of(new ServerCommand(), arguments.toArray(String[]::new))
                .start();
    }

    /** Restores all groups into a server that was started with {@code --restoring}. */
    static void restoreAllGroups(Path backups, int port) throws IOException {
        BackupDates.fixAge(backups);
        String address = "127.0.0.1:" + port;
        KvCluster.await(
                "the stopped groups",
                () -> CommandRun.of("status", address).out().contains("until group restore"));
        CommandRun.of("group", "restore", "all", "--from=" + backups, "--server=" + address)
                .assertSucceeded();
    }
}
