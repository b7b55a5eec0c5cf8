// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.ReadLevel;
import io.paxos.Watch;
import io.paxos.internal.tables.batch.OpenState;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.queue.NodeOrder;
import io.paxos.internal.tables.queue.QueueDispatcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** The way to the tables: through this process's own node, or through a remote client. Thread-safe. */
public sealed interface TableAccess permits TableRuntime, RemoteRuntime {
    /** Returns a part of the names of its threads. */
    String name();

    Duration defaultTimeout();

    /** Queues an update. It always ends. */
    void submit(FutureCall call);

    /**
     * Makes an update, and waits for its end. An interrupt ends the call, and the thread keeps its interrupt status.
     *
     * @param ended the future that the call completes
     */
    void submitAndWait(FutureCall call, CompletableFuture<?> ended);

    /** Returns a state of at least this level. The caller must close it. */
    OpenState open(ReadLevel level, Duration timeout) throws InterruptedException, TimeoutException;

    /** Starts a watch of the table with this prefix. The listener gets the present rows. */
    Watch watch(byte[] prefix, String table, Consumer<RowSource> listener);

    /** Starts a watch for the library, which only ends with a close. The signal must not block. */
    Watch signal(byte[] prefix, String name, Runnable signal);

    /** Returns whether no member can run library 0.6.0 any more. It may wait to find out. */
    boolean usesNewFormats();

    /** Like {@link #usesNewFormats}, for a caller that may still use the old format. Never blocks. */
    boolean hasSwitched();

    boolean isNearlyFull();

    /** Describes the use of the quota, for the refusal of an update. */
    String describeUse(boolean ofRequests);

    /** Returns the problems that may explain a timeout. */
    List<String> healthReasons();

    BackgroundJobs jobs();

    RunningQueues queues();

    // ---- for the workers of queues ----

    /** Runs a search in a recent state. If there is none, the search stays unfinished. */
    void search(QueueDispatcher.ItemSearch search);

    NodeOrder workerOrder();

    /** Returns whether a declared table has not fitted yet. */
    boolean awaitsTables();

    /** Returns whether an update is likely to succeed. */
    boolean isReady();

    /** Takes an error of a thread of the library, such as a lack of memory. */
    void fail(Throwable thrown);
}
