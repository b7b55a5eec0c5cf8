// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.examples.cli.BadFlagException.checkFlag;

import io.paxos.PastState;
import io.paxos.examples.backup.PastOptions;
import io.paxos.examples.kv.Main.OperatorException;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Mixin;

/** The options that name the tables to read: those of a running cluster, or a past state in files. */
final class TableSource {
    @Mixin
    private TableServer server = new TableServer();

    @Mixin
    private PastOptions past = new PastOptions();

    int run(PrintWriter err, ReachedTables.TableTask task) throws IOException, OperatorException {
        checkFlag(
                server.isSet() == past.sources().isEmpty(),
                "give either --server for a running cluster, or --from for a backup or a node's directory");
        checkFlag(!server.isSet() || !past.hasTarget(), "a running cluster has only its present; use --from");
        if (server.isSet()) {
            return server.run(task);
        }
        PastState state = past.select();
        err.println("reading " + state + "; " + state.describeReach());
        return PastTables.run(state, (_, _) -> {}, task);
    }
}
