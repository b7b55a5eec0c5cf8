// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.callback;

import java.util.List;

/** The queue behind a {@link CallbackDispatcher}, which documents the methods. Thread-safe. */
sealed interface CallbackQueue permits TakeoverPool, PoolShare {

    void add(Runnable task);

    void addAll(List<? extends Runnable> tasks);

    int backlog();

    boolean isSaturated();

    void close();
}
