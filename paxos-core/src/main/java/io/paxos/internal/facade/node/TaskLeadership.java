// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.LeaderTask;
import io.paxos.Leadership;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** The leadership that the runtime passes to one start of a {@link LeaderTask}. */
record TaskLeadership(long fencingToken, BooleanSupplier activity, CompletableFuture<Void> ended)
        implements Leadership {

    @Override
    public boolean isActive() {
        return activity.getAsBoolean();
    }

    @Override
    public String toString() {
        return "leadership with fencing token " + fencingToken;
    }
}
