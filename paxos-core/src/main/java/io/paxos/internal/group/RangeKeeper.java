// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.ApplyFailedException;
import io.paxos.internal.node.apply.Fork;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.apply.OldClusterReplay;
import io.paxos.internal.node.apply.SnapshotContent;
import io.paxos.internal.node.apply.store.DiskApplication;
import io.paxos.internal.node.apply.store.StoreBase;
import io.paxos.internal.node.apply.store.StoreFork;
import io.paxos.model.Position;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a replica's state within the hash slots of its group. Applies range steps, and holds the {@link Fork} of a cut
 * for the host. The applying thread calls the package-private methods, and any thread the public ones.
 */
public final class RangeKeeper {

    private final Application application;

    /** Guarded by this object. */
    private @Nullable Fork fork;

    private volatile @Nullable GroupRange visible;

    RangeKeeper(Application application) {
        this.application = application;
    }

    /** Returns the range of the state that reads see. Returns null if the group has never taken part in a split. */
    public @Nullable GroupRange range() {
        return visible;
    }

    /**
     * Returns the last fork, at most once. The caller must write or release it. If {@link #range} has shown a cut
     * before this call, a null result means that this start of the replica has no further fork of that cut.
     */
    public @Nullable Fork takeFork() {
        return swapFork(null);
    }

    /** Returns the range if it excludes a read of these keys, and otherwise null. Call it when the read runs. */
    public @Nullable GroupRange refusalOf(List<byte[]> keys) {
        GroupRange range = visible;
        return range == null || range.serves(keys) ? null : range;
    }

    /** Releases a fork that the host has not taken. */
    public void releaseFork() {
        replaceFork(null);
    }

    /** Returns whether a step replaces the current range. A step can be late, because each replica submits it. */
    static boolean isNewer(GroupRange step, @Nullable GroupRange current) {
        return current == null
                || (step.version() > current.version() && current.owned().encloses(step.owned()));
    }

    /** Returns the range after the step without a session that ends a restored log. It replaces any version. */
    static GroupRange afterRestore(@Nullable GroupRange old, GroupRange step) {
        if (old != null && !old.owned().encloses(step.owned())) {
            throw new OldClusterReplay.MissingKeysException(
                    "it holds the hash slots " + old.owned() + ", but the group owns " + step.owned());
        }
        return step;
    }

    /** Lets the application forget the hash slots that it holds before the change, but not afterwards. */
    void forgetOthers(long slot, @Nullable GroupRange before, GroupRange after) {
        requireKeys();
        if (before != null && (before.isNewborn() || !before.owned().equals(after.owned()))) {
            try {
                application.retain(after.owned());
            } catch (Throwable thrown) {
                throw new ApplyFailedException(new Position(slot, 0), thrown);
            }
        }
    }

    boolean serves(GroupRange range, byte[] command) {
        return range.serves(application.keys(command));
    }

    /** Forks the state after the last applied slot, which it first commits to the store. */
    void fork(GroupRange cut, GroupTables tables, LogApplier log) {
        log.commitStore();
        long slot = log.applied();
        long agreedTimeMillis = log.agreedTimeMillis();
        long chain = log.snapshots().chainValue();
        byte[] ofChild = log.state().tables().encodeForNewLog(tables.encodeForChild(cut.ofChild()));
        Fork.Content content;
        try {
            content = application instanceof DiskApplication store
                    ? StoreFork.create(store, cut.version(), new StoreBase(slot, agreedTimeMillis, ofChild, 1))
                    : Fork.ofSnapshot(new SnapshotContent(
                            slot,
                            agreedTimeMillis,
                            chain,
                            ofChild,
                            application.capture(log.state().agreedRelease()),
                            null,
                            LogIndex.startingAfter(slot, agreedTimeMillis)));
        } catch (IOException | RuntimeException failed) {
            content = Fork.ofFailure(failed);
        }
        replaceFork(new Fork(cut.version(), slot, content));
    }

    private synchronized @Nullable Fork swapFork(@Nullable Fork next) {
        Fork previous = fork;
        fork = next;
        return previous;
    }

    private void replaceFork(@Nullable Fork next) {
        Fork replaced = swapFork(next);
        if (replaced != null) {
            replaced.content().release();
        }
    }

    /** Sets the result of {@link #range}. Call it after {@link #fork}. */
    void publish(@Nullable GroupRange range) {
        if (range != null) {
            requireKeys();
        }
        visible = range;
    }

    private void requireKeys() {
        if (!application.isKeyed()) {
            throw new IllegalStateException(
                    "the group has been split, but its state machine is no KeyedStateMachine; start one that is");
        }
    }
}
