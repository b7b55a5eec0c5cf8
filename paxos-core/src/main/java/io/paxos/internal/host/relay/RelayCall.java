// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import java.util.function.Consumer;

/**
 * A request that is safe to repeat, such as a query. The relay passes its bytes to {@link RelayTarget#call}.
 *
 * @param id differs from that of every other open call of the relay
 * @param founding the log that must answer, or {@link FoundingId#NONE} for the group's current one
 * @param host the only host to ask, once; or {@link NodeId#NONE} to try all replicas until the deadline
 * @param waitMillis how long the replica may wait on purpose
 * @param deadlineMillis when the caller stops waiting, on the relay's clock
 * @param completion is called at most once, on the relay's thread; it must not call the relay
 */
@SuppressWarnings("ArrayRecordComponent") // Calls are identified by their id.
public record RelayCall(
        long id,
        int group,
        FoundingId founding,
        NodeId host,
        byte[] request,
        long waitMillis,
        long deadlineMillis,
        Consumer<Result> completion) {

    /** The end of a call. */
    public sealed interface Result {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Answered(NodeId host, byte[] answer) implements Result {}

    /** No replica has answered. A later call may succeed. */
    public record Unanswered(String reason) implements Result {}

    /** The group has another log than the call expects, because it was restored. */
    public record OtherLog(FoundingId actual) implements Result {}

    /** The group was deleted, or never created. */
    public record NoGroup(String reason) implements Result {}

    /** The host has stopped. */
    public record Closed() implements Result {}
}
