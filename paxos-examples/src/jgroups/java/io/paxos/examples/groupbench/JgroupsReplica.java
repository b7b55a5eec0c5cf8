// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import io.paxos.examples.groupbench.MeasuredSystem.MeasuredClient;
import io.paxos.examples.groupbench.MeasuredSystem.MeasuredServer;
import io.paxos.examples.groupbench.MeasuredSystem.WriteResult;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jgroups.JChannel;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;

/** One member of jgroups-raft, and its state machine. */
final class JgroupsReplica implements MeasuredServer, MeasuredClient, StateMachine {
    /** A command that is too short for an id only reads the count. */
    private static final byte[] READ = new byte[1];

    private final JChannel channel;
    private final RaftHandle handle;
    private volatile CommandDigest digest = CommandDigest.EMPTY;

    JgroupsReplica(JChannel channel) {
        this.channel = channel;
        this.handle = new RaftHandle(channel, this);
    }

    @Override
    public void awaitReady() throws InterruptedException {
        Polls.until(
                "a leader", () -> handle.leader() != null && channel.getView().size() == MeasuredSystem.SERVERS);
    }

    @Override
    public Optional<MeasuredClient> clientIfLeading() {
        return handle.isLeader() ? Optional.of(this) : Optional.empty();
    }

    @Override
    public void write(int group, byte[] command, Consumer<WriteResult> onResult) {
        submit(command)
                .whenComplete(
                        (answer, failure) -> onResult.accept(failure == null ? WriteResult.DONE : WriteResult.UNKNOWN));
    }

    private CompletableFuture<byte[]> submit(byte[] command) {
        try {
            return handle.setAsync(command, 0, command.length);
        } catch (Exception failed) {
            return CompletableFuture.failedFuture(failed);
        }
    }

    @Override
    public Map<String, Long> counters() {
        return Map.of("elections", handle.currentTerm());
    }

    /** Fails while this replica lags behind the leader. The caller then reads again. */
    @Override
    public CompletableFuture<String> read(int group) {
        return submit(READ).thenApply(answer -> {
            CommandDigest local = digest;
            if (local.count() < ByteBuffer.wrap(answer).getLong()) {
                throw new IllegalStateException("this replica lags");
            }
            return local.toString();
        });
    }

    @Override
    public void stop() {
        channel.close();
    }

    @Override
    public byte[] apply(byte[] data, int offset, int length, boolean needsAnswer) {
        if (length >= Long.BYTES) {
            digest = digest.plus(ByteBuffer.wrap(data).getLong(offset));
        }
        return needsAnswer
                ? ByteBuffer.allocate(Long.BYTES).putLong(digest.count()).array()
                : null;
    }

    @Override
    public void readContentFrom(DataInput in) throws IOException {
        digest = new CommandDigest(in.readLong(), in.readLong(), in.readLong());
    }

    @Override
    public void writeContentTo(DataOutput out) throws IOException {
        CommandDigest captured = digest;
        out.writeLong(captured.count());
        out.writeLong(captured.sum());
        out.writeLong(captured.order());
    }
}
