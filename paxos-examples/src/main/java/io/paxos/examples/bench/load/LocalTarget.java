// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.load;

import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.examples.bench.DigestMachine;

/** Calls a node in this JVM directly, as an embedding application does. */
public record LocalTarget(PaxosNode node, DigestMachine machine) implements Target {

    @Override
    public void write(byte[] command, Completion completion) {
        var _ = node.submit(command).whenComplete((result, failure) -> completion.complete(failure));
    }

    @Override
    public void read(Completion completion) {
        var _ = node.read(ReadLevel.LINEARIZABLE, machine::count)
                .whenComplete((result, failure) -> completion.complete(failure));
    }
}
