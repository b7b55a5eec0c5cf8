// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import io.paxos.model.HashSlots;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** The functions from {@link PaxosClientBuilder#keys(Function, Function)}. */
public record KeyFunctions(Function<byte[], List<byte[]>> ofCommand, Function<byte[], List<byte[]>> ofQuery) {
    public KeyFunctions {
        Objects.requireNonNull(ofCommand, "keys of a command");
        Objects.requireNonNull(ofQuery, "keys of a query");
    }

    /** Returns the log of the request's keys. Without a common hash slot, only a cluster with one log accepts it. */
    public CallTarget targetOf(byte[] request, boolean isQuery) {
        int common = -1;
        for (byte[] key : (isQuery ? ofQuery : ofCommand).apply(request)) {
            int hashSlot = HashSlots.of(key);
            if (common >= 0 && hashSlot != common) {
                return CallTarget.ONLY_LOG;
            }
            common = hashSlot;
        }
        return common < 0 ? CallTarget.ONLY_LOG : new CallTarget.HashSlot(common);
    }
}
