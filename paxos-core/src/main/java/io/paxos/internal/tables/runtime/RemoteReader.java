// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.internal.facade.MemberLink;
import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.internal.tables.remote.RemoteRows;
import io.paxos.internal.tables.remote.TableQuery;
import io.paxos.internal.tables.remote.TableSettings;
import io.paxos.internal.tables.remote.UsageAnswer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends the queries of one remote client or tool. Thread-safe. */
public final class RemoteReader {
    /** The link ends a query at its timeout, unless this thread keeps the link from running. */
    private static final long GRACE_MILLIS = 1_000;

    private final MemberLink link;
    private final CaptureEnds ends = new CaptureEnds();
    private volatile @Nullable TableSettings settings;
    private volatile boolean isClosed;

    public RemoteReader(MemberLink link) {
        this.link = link;
    }

    /** Returns a state that the first read captures. The supplier gives the timeout of each query. */
    public RemoteRows open(ReadLevel level, Supplier<Duration> timeout) {
        MemberLink.MemberQueries member = link.toOneMember();
        var port = new RemoteRows.QueryPort() {
            @Override
            public ReadResult<byte[]> ask(ReadLevel queryLevel, byte[] query) {
                return await(member, queryLevel, query, timeout.get());
            }

            @Override
            public void end(long capture) {
                ends.add(member, capture);
            }
        };
        return new RemoteRows(port, level, ThreadLocalRandom.current().nextLong(), this::onSettings);
    }

    private void onSettings(TableSettings latest) {
        if (!latest.equals(settings)) {
            settings = latest;
        }
    }

    /** Returns the settings in the last answer, or null. */
    @Nullable
    TableSettings lastSettings() {
        return settings;
    }

    /** Returns the use of the quota, and the sizes of the tables with these prefixes. */
    public UsageAnswer usage(ReadLevel level, List<byte[]> prefixes, Duration timeout) {
        UsageAnswer answer = UsageAnswer.decode(ask(level, new TableQuery.ReadUsage(prefixes), timeout));
        onSettings(answer.settings());
        return answer;
    }

    boolean isQueuedForTurn(int call, Duration timeout) {
        return Arrays.equals(ask(ReadLevel.LOCAL, new TableQuery.ReadTurn(call), timeout), new byte[] {1});
    }

    /** Waits for the answer to a query that needs no capture. */
    public byte[] ask(ReadLevel level, TableQuery query, Duration timeout) {
        return await(link.toOneMember(), level, query.encode(), timeout).value();
    }

    private ReadResult<byte[]> await(MemberLink.MemberQueries member, ReadLevel level, byte[] query, Duration timeout) {
        if (isClosed) {
            throw CallFailures.refusal(Outcome.Reason.CLOSED, "the client is closed");
        }
        link.prepareToWait();
        try {
            return member.query(level, query, timeout).get(timeout.toMillis() + GRACE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : new CompletionException(failed);
        } catch (TimeoutException late) {
            throw CallFailures.refusal(Outcome.Reason.NO_LEADER, "no member has answered a read in time");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw CallFailures.refusal(Outcome.Reason.NO_LEADER, "the caller of a read was interrupted");
        }
    }

    void close() {
        isClosed = true;
    }
}
