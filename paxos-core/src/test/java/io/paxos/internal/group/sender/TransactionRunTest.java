// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.sender;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.TransactionReply;
import io.paxos.internal.group.exchange.TransactionReply.Status;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.OutcomeQuery;
import io.paxos.internal.node.client.PendingCommand;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.transaction.TransactionOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The test plays the coordinator. Every pause of the run takes 10 ms. */
class TransactionRunTest implements TransactionPort, TransactionPort.Routes {
    private static final Position ID = new Position(5, 0);

    private final ArrayDeque<PendingCommand> submissions = new ArrayDeque<>();
    private final ArrayDeque<Consumer<TransactionReply>> waits = new ArrayDeque<>();
    private final List<OutcomeQuery> queries = new ArrayList<>();
    private final List<TransactionOutcome> outcomes = new ArrayList<>();
    private final TransactionRun run = new TransactionRun(
            List.of(new TransactionItem(1, 0, new byte[1]), new TransactionItem(2, 0, new byte[1])), this);
    private FoundingId log = new FoundingId(1, 1);
    private int owner = 1;
    private long nowMillis;

    private void answerSubmission(Status status) {
        submissions
                .remove()
                .complete(new CommandOutcome.Applied(TransactionReply.of(status).encode(), ID));
    }

    @Test
    void anUnknownSubmissionIsNeverSentAgain() {
        run.start(100, outcomes::add);
        submissions.remove().complete(new CommandOutcome.Unknown(new SessionId(0, 1), 1, 2, "timed out", false));
        run.start(100, outcomes::add);

        assertInstanceOf(TransactionOutcome.Unknown.class, outcomes.get(0));
        assertTrue(submissions.isEmpty());
        assertEquals(2, queries.get(0).sequence());
    }

    @Test
    void conflictsAreRepeatedUntilNoAttemptFitsBeforeTheDeadline() {
        run.start(100, outcomes::add);
        while (!submissions.isEmpty()) {
            answerSubmission(Status.CONFLICT);
        }

        assertEquals(List.of(new TransactionOutcome.Refused(TransactionOutcome.Reason.CONFLICT, "")), outcomes);
        assertEquals(90, nowMillis);
    }

    @Test
    void aKeyOfAnotherGroupIsRefusedLongBeforeTheDeadline() {
        run.start(5_000, outcomes::add);
        while (!submissions.isEmpty()) {
            answerSubmission(Status.MOVED);
        }

        assertEquals(List.of(new TransactionOutcome.Refused(TransactionOutcome.Reason.INVALID, "")), outcomes);
        assertEquals(30, nowMillis);
    }

    @Test
    void aMovedKeyAtTheDeadlineDoesNotMakeTheTransactionInvalid() {
        run.start(10, outcomes::add);
        answerSubmission(Status.MOVED);

        assertEquals(List.of(new TransactionOutcome.Refused(TransactionOutcome.Reason.UNAVAILABLE, "")), outcomes);
    }

    @Test
    void movesBetweenOtherRepliesDoNotAddUp() {
        run.start(5_000, outcomes::add);
        for (int split = 0; split < 10; split++) {
            answerSubmission(Status.CONFLICT);
            answerSubmission(Status.MOVED);
        }

        assertEquals(List.of(), outcomes);
    }

    @Test
    void aKeyMayMoveAgainAfterEachNewRoute() {
        new TransactionRun(List.of(new TransactionItem(0, 7, new byte[1])), this).start(5_000, outcomes::add);
        for (owner = 2; owner < 10; owner++) {
            answerSubmission(Status.MOVED);
        }

        assertEquals(List.of(), outcomes);
    }

    @Test
    void theOutcomeFromARestoredCoordinatorIsNotTrusted() {
        run.start(100, outcomes::add);
        answerSubmission(Status.PENDING);
        waits.remove().accept(null);
        log = new FoundingId(2, 2);
        run.start(100, outcomes::add);
        waits.remove().accept(TransactionReply.of(Status.CONFLICT));

        assertEquals(2, outcomes.size());
        assertInstanceOf(TransactionOutcome.Unknown.class, outcomes.get(1));
        assertTrue(submissions.isEmpty());
    }

    @Override
    public void checkReleases(
            List<Part> parts, long deadlineMillis, Runnable onPassed, Consumer<CommandOutcome.Refused> onFailed) {
        onPassed.run();
    }

    @Override
    public long nowMillis() {
        return nowMillis;
    }

    @Override
    public void schedule(long delayMillis, Runnable action) {
        nowMillis += delayMillis;
        action.run();
    }

    @Override
    public long random(long bound) {
        return 10;
    }

    @Override
    public void loadRoutes(
            boolean mustBeCurrent,
            long deadlineMillis,
            Consumer<Routes> onLoaded,
            Consumer<CommandOutcome.Refused> onFailed) {
        onLoaded.accept(this);
    }

    @Override
    public int ownerOf(int hashSlot) {
        return owner;
    }

    @Override
    public boolean hasGroup(int group) {
        return true;
    }

    @Override
    public void submit(int group, PendingCommand command) {
        submissions.add(command);
    }

    @Override
    public void query(int group, OutcomeQuery query) {
        queries.add(query);
    }

    @Override
    public FoundingId logOf(int group) {
        return log;
    }

    @Override
    public void await(int coordinator, Position id, long deadlineMillis, Consumer<TransactionReply> completion) {
        waits.add(completion);
    }
}
