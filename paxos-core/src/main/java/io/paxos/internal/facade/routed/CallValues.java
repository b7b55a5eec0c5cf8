// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import io.paxos.KeyMovedException;
import io.paxos.LogPage;
import io.paxos.LogTrimmedException;
import io.paxos.PaxosException;
import io.paxos.ReadAtTimeException;
import io.paxos.ReadLevel;
import io.paxos.ReadRefusal;
import io.paxos.ReadRefusedException;
import io.paxos.ReadResult;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.facade.node.LocalRead;
import io.paxos.internal.host.relay.CallLevel;
import io.paxos.internal.host.relay.CallResponse;
import io.paxos.internal.host.relay.ReplicaCall;
import io.paxos.internal.host.relay.ReplicaCall.QueryAnswer;
import io.paxos.internal.node.work.ReplicaReader.Page;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;

/** Converts between the types of the API and the content of a {@link ReplicaCall}. */
public final class CallValues {

    private static final long UNKNOWN_AGE = -1;

    private CallValues() {}

    public static CallLevel toCall(ReadLevel level) {
        return new CallLevel(
                LocalRead.kindOf(level), level.slot(), level.ageMillisMax(), level.timeMicros(), level.pausesLocks());
    }

    static ReadLevel levelOf(CallLevel level) {
        ReadLevel.Kind kind = ReadLevel.Kind.valueOf(level.kind().name());
        return new ReadLevel(kind, level.slot(), level.ageMillisMax(), level.timeMicros(), level.pausesLocks());
    }

    static QueryAnswer toCall(ReadResult<byte[]> result) {
        return new QueryAnswer(
                result.value(),
                result.slot(),
                result.age().map(Duration::toMillis).orElse(UNKNOWN_AGE));
    }

    public static ReadResult<byte[]> resultOf(QueryAnswer answer) {
        long ageMillis = answer.ageMillis();
        return new ReadResult<>(
                answer.value(),
                answer.slot(),
                ageMillis < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(ageMillis)));
    }

    static Page toCall(LogPage page) {
        return new Page(page.entries(), page.next(), page.appliedSlot());
    }

    public static LogPage pageOf(Page page) {
        return new LogPage(page.entries(), page.next(), page.appliedSlot());
    }

    /** Sends the failure of a call from the replica. */
    static void refuse(Throwable thrown, CallResponse<?> response) {
        String text = String.valueOf(thrown.getMessage());
        switch (thrown) {
            case LogTrimmedException trimmed when !response.isQuery() -> response.refuseAsTrimmed(trimmed.first());
            case KeyMovedException moved -> response.refuseAsMoved(text, moved.isTransient());
            case ReadAtTimeException refused -> response.refuseAtTime(refused.reason(), text);
            case PaxosException _, CancellationException _ -> response.reply().unavailable(text);
            default -> response.refuse(thrown);
        }
    }

    /** Implements {@link ReplicaCall.Refusals} at the caller. */
    public static RuntimeException exceptionOf(ReplicaCall.Status status, int reason, String text) {
        ReadRefusal[] reasons = ReadRefusal.values();
        return switch (status) {
            case BAD_POSITION -> new IllegalArgumentException(text);
            case PAUSED, MOVED -> new KeyMovedException(text, status == ReplicaCall.Status.PAUSED);
            case AT_TIME ->
                new ReadAtTimeException(
                        reasons[(int) AllowedRange.require("code", reason, 0, reasons.length - 1)], text);
            case REFUSED, DONE, TRIMMED -> new ReadRefusedException(text);
        };
    }
}
