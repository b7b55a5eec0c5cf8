// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.ReadResult;
import io.paxos.ReplicatedLog;
import io.paxos.Watch;
import io.paxos.internal.facade.node.MachineServices;
import io.paxos.model.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What tables need from a remote client. Its queries never block. Thread-safe. */
public interface ClusterLink extends MemberLink {
    /** See {@link ReplicatedLog#watch}. */
    Watch watch(byte[] query, Consumer<ReadResult<byte[]>> listener);

    /** See {@link ReplicatedLog#leader}. */
    Optional<NodeId> leader();

    Duration defaultTimeout();

    /** Returns the services that end with this client. The first call creates them. */
    MachineServices services(Supplier<MachineServices> first);

    /** Calls {@link MachineServices#finishWork} on those services, if there are any. */
    void finishWork();
}
