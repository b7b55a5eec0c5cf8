// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.backup;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.examples.admin.CommandPorts;
import io.paxos.examples.admin.PortReply;
import io.paxos.examples.admin.PortReply.Code;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.report.InfoParser;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Asks a running host for snapshots that include all earlier writes of their group.
 *
 * @param timeout bounds the wait for each snapshot
 */
record GroupSnapshots(CommandPorts port, Duration timeout) {
    /** The host does not serve this client, so the other groups would fail too. */
    static final class SilentServerException extends IOException {
        private static final long serialVersionUID = 1;

        SilentServerException(String message) {
            super(message);
        }
    }

    /** Returns the groups in which the host votes. */
    List<Integer> groupsOf(NodeId host) throws IOException {
        return groupsWith(
                row -> List.of(row.getOrDefault("voters", "").split(",")).contains(host.toString()));
    }

    /** Returns the groups without hash slots, apart from those that are still being created. */
    List<Integer> tenants() throws IOException {
        return groupsWith(row -> "-".equals(row.get("slots")) && !"founding".equals(row.get("state")));
    }

    private List<Integer> groupsWith(Predicate<Map<String, String>> isWanted) throws IOException {
        return port.list().members().stream()
                .filter(isWanted)
                .flatMap(row -> InfoParser.number(row.getOrDefault("group", "")).stream()
                        .boxed())
                .map(Long::intValue)
                .toList();
    }

    /**
     * Returns false if the host is no voter of the group.
     *
     * @param allowsStale whether to continue if the replica cannot confirm that it is up to date
     */
    boolean requestAndAwait(int group, boolean allowsStale, BackupConsole console) throws IOException {
        PortReply reply = await("SNAPSHOT " + group, console);
        if (reply.is(Code.STALE)) {
            String doubt = port.current() + " cannot confirm that it is up to date (" + reply.text() + ")";
            checkIo(allowsStale, doubt + "; back up another host, or use --allow-stale if the majority is lost");
            console.warning(doubt + "; the backup may lack recent writes");
            reply = await("SNAPSHOT " + group + " STALE", console);
        }
        checkIo(!reply.is(Code.FAILED), reply.text());
        if (reply.is(Code.NOTVOTER)) {
            return false;
        }
        if (!reply.is(Code.DONE, Code.STALE)) {
            throw new SilentServerException(port.describeFailure(port.current(), reply));
        }
        return true;
    }

    private PortReply await(String request, BackupConsole console) throws IOException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        PortReply reply = port.ask(port.current(), request + " WAIT 1000");
        while (reply.is(Code.PENDING)) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IOException(port.current() + " took no snapshot within " + timeout.toSeconds()
                        + " s; raise --wait-seconds");
            }
            console.printNote("waiting for a snapshot");
            reply = port.ask(port.current(), request + " CHECK WAIT 5000");
        }
        return reply;
    }
}
