// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import java.time.Duration;
import java.util.Optional;

/**
 * The progress of a {@link LogConsumer} in one log. Alert on {@code lag}, because every stall and failure raises it.
 *
 * @param group the group, or 0 for a consumer of one log. A consumer of all groups reports its list of groups as group
 *     0, until the first answer and while the request fails
 * @param position the stored position; empty if there is none, or the store has not returned it yet
 * @param lagSlots the slots that are not stored, up to the last slot that a read has reported
 * @param lag the store has all entries that the answering node had applied this long ago. Counts from the start of the
 *     consumer until that is known. An idle log has a lag of up to about a second
 * @param failure the latest failure of a read or of the store; empty once the consumer makes progress again
 * @param isStopped whether the failure needs an operator, as a gap does
 */
public record ConsumerStatus(
        int group,
        Optional<ConsumerPosition> position,
        long lagSlots,
        Duration lag,
        Optional<Throwable> failure,
        boolean isStopped) {}
