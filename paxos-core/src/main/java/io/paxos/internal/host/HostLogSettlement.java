// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host;

import io.paxos.internal.host.agent.HostStorage;
import io.paxos.internal.host.agent.ReplicaDirectories;
import io.paxos.internal.host.agent.ReplicaDirectory;
import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.hostlog.HostLogOptions;
import io.paxos.internal.journal.SharingJournals;
import io.paxos.internal.storage.IoFailures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** Moves all records out of a host log, so that each directory is complete, and older releases can open it. */
public final class HostLogSettlement {
    private HostLogSettlement() {}

    /** Settles a stopped host, whose lock the caller holds. Returns why directories still need the host log. */
    public static List<String> settle(HostStorage storage) throws IOException {
        return settleAndClose(storage, openWithoutWriter(storage), storage.list());
    }

    static HostLog openWithoutWriter(HostStorage storage) throws IOException {
        return new HostLog(
                storage.logDirectory(), HostLogOptions.of(false, false), new NoWriter(), new SplittableRandom(0));
    }

    /** Deletes the log only if it is empty. An operator may bring back a directory that is missing now. */
    static List<String> settleAndClose(HostStorage storage, HostLog log, List<String> directories) throws IOException {
        List<String> problems = new ArrayList<>();
        SharingJournals journals = new SharingJournals(log);
        try (log) {
            List<String> replicas = directories.stream()
                    .filter(name ->
                            ReplicaDirectory.named(name).isPresent() || name.endsWith(ReplicaDirectories.KEPT_SUFFIX))
                    .toList();
            replicas.forEach(name -> journals.registerIfReadable(storage.directory(name)));
            for (String name : replicas) {
                try {
                    journals.settle(storage.directory(name));
                } catch (IOException failed) {
                    problems.add(name + ": " + IoFailures.describe(failed));
                }
            }
        }
        if (problems.isEmpty() && log.isDisposable()) {
            storage.delete(HostLog.DIRECTORY);
        }
        return problems;
    }

    private static final class NoWriter implements HostLog.Platform {
        @Override
        public long nowNanos() {
            return 0;
        }

        @Override
        public Logger logger() {
            return NOPLogger.NOP_LOGGER;
        }

        @Override
        public void wakeLogWriter() {}
    }
}
