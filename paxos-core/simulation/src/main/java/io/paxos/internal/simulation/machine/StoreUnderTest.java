// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.internal.node.callback.BackgroundCall;
import io.paxos.typed.Codec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A store that receives the script's commands as from a node, and judges copies of its files.
 *
 * <p>Commit n stores its number under the keys 0, -1 and n + 1, and deletes key n. Commit 0 has no commands, and is
 * flushed.
 */
final class StoreUnderTest {

    /**
     * The origin of a copy, and the mistakes that its faults reveal.
     *
     * @param files completes the phrase "open threw for ..."
     * @param commitMin the oldest commit that the copy may hold
     * @param ifOlder the mistake if the copy holds an older commit
     * @param ifMixed the mistake if its state and its metadata are not those of one commit
     */
    record CopyOrigin(String files, int commitMin, StoreMistake ifOlder, StoreMistake ifMixed) {}

    private static final long BLOCKED_MILLIS = 250;
    private static final long CALL_MILLIS_MAX = 60_000;
    private static final int CONCURRENT_COMMITS_MAX = 30;

    private final CheckSubject<?> subject;
    private final ExpectedOutputs expected;
    final DiskInstance instance;
    private final List<Integer> appliedAtCommit = new ArrayList<>();
    private int applied;
    private int flushedCommit;

    StoreUnderTest(CheckSubject<?> subject, ExpectedOutputs expected) {
        this.subject = subject;
        this.expected = expected;
        this.instance = subject.newDiskInstance();
        instance.store().openEmpty();
        commit();
        flush();
    }

    int lastCommit() {
        return appliedAtCommit.size() - 1;
    }

    String describeLastCommand() {
        return expected.describeCommand(applied);
    }

    int flushedCommit() {
        return flushedCommit;
    }

    /** Applies further commands, as far as the script has any. */
    void apply(int count) {
        for (int i = 0; i < count && applied < expected.commandCount(); i++) {
            String difference = expected.applyNext(instance.machine(), applied++);
            if (difference != null) {
                throw StoreMistake.SIDE_EFFECT.failure(subject, difference);
            }
        }
    }

    void commit() {
        commit(UnaryOperator.identity());
    }

    void commit(UnaryOperator<Map<Long, byte[]>> wrapper) {
        long number = appliedAtCommit.size();
        appliedAtCommit.add(applied);
        Map<Long, byte[]> metadata = new TreeMap<>(Map.of(number, new byte[0]));
        for (long key : new long[] {-1, 0, number + 1}) {
            metadata.put(key, Codec.LONG.encode(number));
        }
        instance.store().commit(wrapper.apply(metadata));
    }

    /** Flushes while no transaction is open. */
    void flush() {
        instance.store().flush();
        flushedCommit = lastCommit();
    }

    /** @param commitsContinue see {@link #runOnSnapshotThread} */
    void flushOnSnapshotThread(boolean commitsContinue) {
        int earlierCommit = lastCommit();
        runOnSnapshotThread("flush", instance.store()::flush, commitsContinue);
        flushedCommit = earlierCommit;
    }

    /**
     * Makes a call on another thread, as a node does, and waits for its end.
     *
     * @param commitsContinue if false, an open transaction stays open, unless the call seems to wait for its commit
     */
    void runOnSnapshotThread(String method, Runnable action, boolean commitsContinue) {
        runDuring(method, action, call -> {
            if (commitsContinue) {
                // Pauses spread the commits over a slow call.
                for (int i = 0; i < CONCURRENT_COMMITS_MAX && !call.awaitEnd(i / 8); i++) {
                    apply(2);
                    commit();
                }
            } else if (!call.awaitEnd(BLOCKED_MILLIS)) {
                commit();
            }
        });
    }

    /** Makes a call on another thread, runs the code on this one meanwhile, and waits for the end of both. */
    void runDuring(String method, Runnable action, Consumer<BackgroundCall> meanwhile) {
        BackgroundCall call = BackgroundCall.start("paxos-check-snapshot", action);
        boolean hasEnded;
        try {
            meanwhile.accept(call);
        } finally {
            hasEnded = call.awaitEnd(CALL_MILLIS_MAX); // the store must not be closed during the call
        }
        if (!hasEnded) {
            throw subject.failure(
                    method + " did not return within " + CALL_MILLIS_MAX / 1_000 + " s",
                    "it runs on another thread than apply and commit, and must not wait for a further command");
        }
        call.rethrowFailure();
    }

    /** Opens the files with a new instance, which may change them, and checks that they hold one commit. */
    void verify(Path files, CopyOrigin origin) {
        verify(subject.newDiskInstance(), files, origin);
    }

    void verify(DiskInstance reader, Path files, CopyOrigin origin) {
        reader.store().open(files, origin.files);
        reader.store().flush(); // as a node does at its start
        int commit = commitOf(reader.store(), origin);
        String difference = expected.differenceFromState(reader.machine(), appliedAtCommit.get(commit));
        if (difference != null) {
            throw origin.ifMixed.failure(
                    subject,
                    "in " + origin.files + ", the metadata is that after " + appliedAtCommit.get(commit)
                            + " commands, but " + difference);
        }
        reader.store().commit(Map.of());
        reader.store().close();
    }

    private int commitOf(GuardedStore store, CopyOrigin origin) {
        byte[] head = store.metadata(0);
        long commit = head == null || head.length != Long.BYTES ? -1 : Codec.LONG.decode(head);
        if (commit < origin.commitMin) {
            throw origin.ifOlder.failure(
                    subject,
                    "in " + origin.files + ", the metadata is " + (commit < 0 ? "missing" : "that of commit " + commit)
                            + ", but commit " + origin.commitMin + " must be there");
        }
        if (commit > lastCommit() || !hasOtherKeysOf(commit, head, store)) {
            throw StoreMistake.PARTIAL_METADATA.failure(
                    subject, "in " + origin.files + ", only some keys are those of commit " + commit);
        }
        return (int) commit;
    }

    private static boolean hasOtherKeysOf(long commit, byte @Nullable [] head, GuardedStore store) {
        return Arrays.equals(head, store.metadata(-1))
                && Arrays.equals(head, store.metadata(commit + 1))
                && store.metadata(commit + 2) == null
                && (commit == 0 || store.metadata(commit) == null);
    }
}
