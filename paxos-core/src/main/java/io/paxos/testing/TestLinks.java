// SPDX-License-Identifier: Apache-2.0
package io.paxos.testing;

import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import io.paxos.transport.Transport;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** The network of one test cluster, and its isolated members. */
final class TestLinks {
    final InProcessNetwork network = new InProcessNetwork();

    private final Set<NodeId> isolated = ConcurrentHashMap.newKeySet();
    private int highestNumber;

    TestLinks(int firstMembers) {
        this.highestNumber = firstMembers;
    }

    static List<NodeId> ids(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(NodeId::new).toList();
    }

    int unusedNumber() {
        return highestNumber + 1;
    }

    /** Returns the transport for one start of a member. It reaches no isolated member. */
    Transport connect(NodeId id) {
        highestNumber = Math.max(highestNumber, id.number());
        isolated.forEach(other -> cutBothWays(id, other));
        return network.transport(id);
    }

    void isolate(NodeId id) {
        isolated.add(id);
        ids(1, highestNumber).forEach(other -> cutBothWays(id, other));
    }

    boolean isIsolated(NodeId id) {
        return isolated.contains(id);
    }

    void heal() {
        network.healAll();
        isolated.clear();
    }

    /** Prepares the end of the cluster. No leader then waits for a transfer. */
    void cutAll() {
        List<NodeId> all = ids(1, highestNumber);
        all.forEach(from -> all.forEach(to -> network.cut(from, to)));
    }

    private void cutBothWays(NodeId first, NodeId second) {
        if (!first.equals(second)) {
            network.cut(first, second);
            network.cut(second, first);
        }
    }
}
