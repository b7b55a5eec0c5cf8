// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.ReplicatedLog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The calls by which a client or a tool reads and writes tables. */
public interface MemberLink {
    /** Sends all its queries to one member, while that answers. */
    @FunctionalInterface
    interface MemberQueries {
        CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query, Duration timeout);

        /** Sends a local query that frees the member's memory, also while the link refuses other reads as too many. */
        default CompletableFuture<?> release(byte[] query, Duration timeout) {
            return query(ReadLevel.LOCAL, query, timeout);
        }

        /** Returns a number that identifies the member within this link. It may change until the first answer. */
        default int member() {
            return 0;
        }
    }

    MemberQueries toOneMember();

    /** See {@link ReplicatedLog#executeAndWait}. */
    Outcome executeAndWait(byte[] command, Duration timeout) throws InterruptedException;

    /** Precedes a wait of the calling thread, so that a callback which waits delays no other one. */
    default void prepareToWait() {}
}
