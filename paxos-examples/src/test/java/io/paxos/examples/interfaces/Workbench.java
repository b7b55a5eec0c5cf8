// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.interfaces;

import io.paxos.NodeBuilder;
import io.paxos.ReplicatedLog;
import io.paxos.StateMachine;
import io.paxos.examples.interfaces.PairedRounds.Load;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;

/** The inputs and the settings that all cases of a run share. */
final class Workbench {
    /** The bytes that one load keeps in flight at most. With more, the node would refuse large commands. */
    private static final int IN_FLIGHT_BYTES_MAX = 8 << 20;

    private static final int FILL_WINDOW = 256;

    final NoteSource notes;
    final PairedRounds rounds;
    final int commandBytes;
    final int inFlight;

    private final Path home;
    private final @Nullable String secret;
    private int directories;

    Workbench(Path home, PairedRounds rounds, NoteSource notes, int commandBytes, int inFlight, boolean hasSecret)
            throws IOException {
        this.home = home;
        this.rounds = rounds;
        this.notes = notes;
        this.commandBytes = commandBytes;
        this.inFlight = limitInFlight(inFlight);
        this.secret = hasSecret ? ClusterSecret.generate() : null;
    }

    int limitInFlight(int wanted) {
        return Math.min(wanted, IN_FLIGHT_BYTES_MAX / commandBytes);
    }

    @Nullable
    String secret() {
        return secret;
    }

    /** Returns a path that does not exist yet. */
    Path newPath() {
        return home.resolve(Integer.toString(++directories));
    }

    /** Deletes the files of the finished cases, because each case writes gigabytes. */
    void deleteFiles() throws IOException {
        FileSystemUtils.deleteRecursively(home);
        Files.createDirectory(home);
    }

    <M extends StateMachine> SocketCluster<M> start(Supplier<M> factory) {
        return start(factory, UnaryOperator.identity());
    }

    <M extends StateMachine> SocketCluster<M> start(Supplier<M> factory, UnaryOperator<NodeBuilder> settings) {
        return new SocketCluster<>(newPath(), factory, settings, secret);
    }

    /** Writes each key once, so that the state has its full size. */
    void fill(Function<Note, CompletableFuture<?>> write) {
        notes.all()
                .gather(Gatherers.windowFixed(limitInFlight(FILL_WINDOW)))
                .forEach(window -> window.stream().map(write).toList().forEach(CompletableFuture::join));
    }

    /** Returns a load that keeps the usual number of calls in flight. */
    Load calls(Function<Note, CompletableFuture<?>> call) {
        return calls(inFlight, call);
    }

    Load calls(int count, Function<Note, CompletableFuture<?>> call) {
        return PairedRounds.closed(() -> ClosedLoad.ofFutures(count, () -> call.apply(notes.next())));
    }

    /** Fills the state, and returns the load of further writes. */
    Load writes(Function<Note, CompletableFuture<?>> write) {
        fill(write);
        return calls(write);
    }

    static Function<Note, CompletableFuture<?>> rawWrite(ReplicatedLog log) {
        return note -> log.submit(RawNotes.commandOf(note));
    }
}
