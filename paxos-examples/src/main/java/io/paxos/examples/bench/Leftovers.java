// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import static io.paxos.internal.base.Checks.checkState;

import io.paxos.internal.storage.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Removes the benchmark's processes and directories when the benchmark ends, or in a shutdown hook. If this process
 * receives SIGKILL, the directory remains. The nodes still exit, because their standard input closes.
 */
final class Leftovers implements AutoCloseable {

    final Path home;
    private final CreatedDirectories parents = new CreatedDirectories();
    private final List<NodeProcess> processes = new ArrayList<>();
    private final Thread hook = new Thread(this::onShutdown, "bench-shutdown");
    private volatile boolean interrupted;

    /**
     * Creates a temporary directory.
     *
     * @param parent created if it is absent
     * @throws IOException if a directory cannot be created
     */
    Leftovers(Path parent) throws IOException {
        try {
            parents.create(parent);
            home = Files.createTempDirectory(parent, "paxos-bench-");
        } catch (IOException e) {
            parents.deleteEmpty();
            throw new IOException("--data: cannot create a directory in " + parent + ": " + e, e);
        }
        Runtime.getRuntime().addShutdownHook(hook);
    }

    synchronized void add(NodeProcess process) {
        checkState(!interrupted, "interrupted");
        processes.add(process);
    }

    /** Returns whether the JVM is shutting down. Failures are expected then. */
    boolean isInterrupted() {
        return interrupted;
    }

    private void onShutdown() {
        interrupted = true;
        try {
            removeCluster(processes, home);
        } catch (IOException e) {
            System.err.println("paxos-kv bench: " + home + " cannot be deleted: " + e);
        }
    }

    /** Deletes the empty parent directories that the constructor created. Call it after {@link #close}. */
    void deleteCreatedParents() {
        parents.deleteEmpty();
    }

    /** Kills the processes, and deletes the directory. */
    synchronized void removeCluster(List<NodeProcess> clusterProcesses, Path directory) throws IOException {
        clusterProcesses.forEach(NodeProcess::kill);
        for (NodeProcess process : clusterProcesses) {
            process.awaitExit();
        }
        new FileTree(directory).delete("");
        processes.removeAll(clusterProcesses);
    }

    @Override
    public void close() throws IOException {
        if (!interrupted) {
            removeCluster(processes, home);
            Runtime.getRuntime().removeShutdownHook(hook);
        }
    }
}
