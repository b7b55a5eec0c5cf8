// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.load;

import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.transport.netty.client.PaxosClient;

/** Sends operations through a {@link PaxosClient}. */
public record RemoteTarget(PaxosClient client) implements Target {

    private static final byte[] QUERY = {};

    @Override
    public void write(byte[] command, Completion completion) {
        var _ = client.execute(command).whenComplete((outcome, failure) -> {
            boolean applied = outcome instanceof Outcome.Done || outcome instanceof Outcome.DoneResultGone;
            completion.complete(applied ? null : failure == null ? outcome : failure);
        });
    }

    @Override
    public void read(Completion completion) {
        var _ = client.query(ReadLevel.LINEARIZABLE, QUERY)
                .whenComplete((result, failure) -> completion.complete(failure));
    }
}
