// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

/**
 * All bounds of the exchange. Replicas with different limits would decide differently, so {@link #STANDARD} is part of
 * the format. Only the simulator uses others: it draws tiny ones, and demands progress. Every new bound belongs here.
 *
 * @param outboxMessagesMax from this number of unconfirmed messages on, a group refuses its clients
 * @param outboxBytesMax the same for their size
 * @param hardLimitFactor from this multiple of those two on, incoming messages can wait too
 * @param deliveryMessagesMax the number of messages in one delivery
 * @param payloadBytesMax the size of the requests, answers or messages in one command, unless it has only one
 * @param openMax the number of transactions that a group coordinates at once
 * @param openPerGroupMax the number of those that wait for one other group
 * @param openBytesMax the size of their commands. With their results, they may have twice this size
 * @param outcomesMax the number of outcomes that a coordinator keeps
 * @param outcomeBytesMax the size of the outcomes that keep their results
 * @param partResultBytesMax the size of the results of one part
 * @param resultBytesMax the size of the results of one transaction
 * @param keptBytesMax the size of the results that a participant keeps for repeated commits
 * @param replyBytesMax from this size of the replies to one command on, the courier must ask again for further results
 * @param claimsMax the number of {@link LockClaims}
 * @param waitersMax the number of parts in the {@link LockQueue}
 * @param waiterBytesMax the size of their commands
 * @param orderedPartsMax the number of parts that lock one after another. With more, the first locks would become old
 */
public record ExchangeLimits(
        int outboxMessagesMax,
        int outboxBytesMax,
        int hardLimitFactor,
        int deliveryMessagesMax,
        int payloadBytesMax,
        int openMax,
        int openPerGroupMax,
        int openBytesMax,
        int outcomesMax,
        int outcomeBytesMax,
        int partResultBytesMax,
        int resultBytesMax,
        int keptBytesMax,
        int replyBytesMax,
        int claimsMax,
        int waitersMax,
        int waiterBytesMax,

        int orderedPartsMax) {

    public static final ExchangeLimits STANDARD = new ExchangeLimits(
            16_384, 16 << 20, 4, 1_024, 256 << 10, 4_096, 1_024, 32 << 20, 8_192, 8 << 20, 1 << 20, 2 << 20, 16 << 20,
            2 << 20, 32, 1_024, 16 << 20, 16);
}
