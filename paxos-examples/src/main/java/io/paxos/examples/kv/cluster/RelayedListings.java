// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.paxos.GroupLayout;
import io.paxos.KeyMovedException;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.ReplicatedLog;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.examples.kv.redis.OptionParser;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.examples.kv.store.ScanPage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Lists and erases the keys of one group for {@code --cross-slot}, wherever it runs. Thread-safe.
 *
 * <p>This host's layout can lag behind a split, and a listing would then omit the keys of the new group. So each reply
 * counts only if the newest layout still gives the group the same hash slots. Otherwise it becomes
 * {@link LogErrors#KEY_MOVED}. A weak read could lag behind the layout in turn, so all reads are linearizable.
 */
final class RelayedListings extends RelayedKvLog {

    private final GroupLayout group;
    private final ReplicatedLog log;

    RelayedListings(ClusterRoutes routes, GroupLayout group) {
        super(routes);
        this.group = group;
        this.log = routes.replicas().host.log(group.number());
    }

    @Override
    public CompletableFuture<byte[]> submit(KvCommand command) {
        return log.submit(command.encode()).thenCompose(this::confirm);
    }

    @Override
    public CompletableFuture<byte[]> read(KvCommand command, ReadLevel level, ReadGate gate) {
        return log.query(ReadLevel.LINEARIZABLE, command.encode())
                .thenApply(ReadResult::value)
                .thenCompose(this::confirm)
                .exceptionally(failure -> failure.getCause() instanceof KeyMovedException
                        ? LogErrors.KEY_MOVED
                        : LogErrors.replyToRead(failure))
                .thenApply(reply -> reply[0] == '-' ? reply : gate.read(() -> reply));
    }

    private CompletableFuture<byte[]> confirm(byte[] reply) {
        return routes.confirmLayout().thenApply(isConfirmed -> {
            boolean isSame = routes.replicas()
                    .host
                    .layout()
                    .group(group.number())
                    .filter(newest -> newest.hashSlotCount() == group.hashSlotCount())
                    .isPresent();
            return !isConfirmed ? RespReply.error(ListingScope.UNCONFIRMED) : isSame ? reply : LogErrors.KEY_MOVED;
        });
    }

    /**
     * Works like {@link KvStateMachine#scan}. The group's own cursors are finer, so the next page can repeat a key. If
     * a page ends within its first cursor, it is read again with more keys.
     */
    CompletableFuture<byte[]> scan(ScanPage.Cursors cursors, long cursor, long count, byte[] pattern, ReadGate gate) {
        KvCommand command = KvCommand.of(
                Operation.SCAN, KvCommand.bytesOf(cursors.firstHashOf(cursor)), KvCommand.bytesOf(count), pattern);
        return read(command, ReadLevel.LINEARIZABLE, Supplier::get).thenCompose(reply -> {
            if (reply[0] == '-') {
                return CompletableFuture.completedFuture(reply);
            }
            List<byte[]> page = RespReply.elementsOf(reply);
            long nextHash = Long.parseLong(OptionParser.text(RespReply.contentOf(page.get(0))));
            long next = nextHash == 0 ? cursors.afterLast() : cursors.of(nextHash);
            if (nextHash != 0 && next == cursor) {
                return count > KvCommand.ARGUMENTS_MAX
                        ? ListingScope.refuse("ERR too many keys share one cursor; use KEYS")
                        : scan(cursors, cursor, 2 * count, pattern, gate);
            }
            return CompletableFuture.completedFuture(
                    gate.read(() -> RespReply.array(List.of(RespReply.bulk(Long.toString(next)), page.get(1)))));
        });
    }
}
