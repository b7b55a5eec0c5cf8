// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.group.exchange.ExchangeCommand.Answer;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Requests;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Step;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.group.exchange.TransactionReply.Status;
import io.paxos.internal.model.Decline;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies the submissions, requests and answers of transactions, by the rules of the tables' version. */
record TransactionSteps(
        Participant participant, Coordinator coordinator, WaitingParts waiting, Outbox outbox, ExchangeLimits limits) {

    TransactionReply submit(Position id, Submission submission, ExchangeMachine machine) {
        List<Part> parts = submission.parts();
        String obstacle = outbox.isFull() ? Decline.OUTBOX_FULL.describe() : coordinator.obstacleOf(parts);
        List<byte[]> own = parts.get(0).commands();
        TransactionReply reply;
        if (obstacle != null) {
            reply = TransactionReply.of(Status.OVERLOADED, obstacle);
        } else if (coordinator.isUpgraded()) {
            reply = waiting.submit(id, submission, machine);
        } else if (parts.size() == 1) {
            reply = participant.runAlone(own, machine);
        } else {
            var request = new Request(id, Step.PREPARE, own, null, submission.seniority());
            reply = prepareInVersion1(new TransactionId(ExchangeCommand.OWN_GROUP, id), request, machine);
        }
        if (reply.status() != Status.PREPARED && reply.status() != Status.QUEUED) {
            coordinator.count(reply);
            return reply;
        }
        Step first = coordinator.firstStepOf(submission);
        coordinator.add(new OpenTransaction(id, machine.agreedTimeMillis(), submission, first, reply));
        return TransactionReply.of(Status.PENDING);
    }

    void onAnswer(int group, Answer answer, long nowMillis) {
        Request abort = coordinator.onAnswer(group, answer);
        if (abort != null) {
            participant.abort(
                    new TransactionId(ExchangeCommand.OWN_GROUP, abort.transaction()), abort.seniority(), nowMillis);
        }
    }

    List<TransactionReply> answer(Requests all, ExchangeMachine machine) {
        boolean isOwn = all.coordinator().group() == ExchangeCommand.OWN_GROUP;
        if (!isOwn) {
            participant.closeBelow(all.coordinator(), all.oldestOpen(), machine.agreedTimeMillis());
            waiting.forgetBelow(all.coordinator(), all.oldestOpen());
        }
        List<TransactionReply> replies = new ArrayList<>();
        long replyBytes = 0;
        int entry = 0;
        for (Request request : all.requests()) {
            var id = new TransactionId(all.coordinator().group(), request.transaction());
            if (isOwn) {
                commitOwnPart(id, request, entry, machine);
            } else {
                TransactionReply reply = answer(all.coordinator(), request, entry, machine);
                boolean fits =
                        replyBytes < limits.replyBytesMax() || reply.results().isEmpty();
                replies.add(fits ? reply : TransactionReply.of(Status.PENDING));
                replyBytes += reply.bytes();
            }
            entry += request.entries().size();
        }
        return replies;
    }

    private TransactionReply answer(Sender from, Request request, int entry, ExchangeMachine machine) {
        var id = new TransactionId(from.group(), request.transaction());
        boolean isUpgraded = coordinator.isUpgraded();
        boolean isLate = !isUpgraded && !participant.passes(from, id.position());
        if (request.step() == Step.COMMIT) {
            return participant.commit(id, request.commands(), entry, machine);
        } else if (request.step() == Step.ABORT) {
            participant.abort(id, request.seniority(), machine.agreedTimeMillis());
            return isUpgraded ? waiting.abort(from, id.position()) : TransactionReply.of(Status.ABORTED);
        } else if (isLate) {
            return participant.repeatVote(id);
        }
        TransactionReply obstacle = obstacleTo(request);
        if (isUpgraded) {
            return waiting.answer(from, request, obstacle, entry, machine);
        }
        return obstacle != null ? obstacle : prepareInVersion1(id, request, machine);
    }

    private @Nullable TransactionReply obstacleTo(Request request) {
        if (outbox.isFull()) {
            return TransactionReply.of(Status.OVERLOADED, Decline.OUTBOX_FULL.describe());
        }
        return request.rejection() == null ? null : TransactionReply.of(Status.INVALID, request.rejection());
    }

    private TransactionReply prepareInVersion1(TransactionId id, Request request, ExchangeMachine machine) {
        return participant.prepare(id, request, machine.hashSlotsOf(request.commands()), false, machine);
    }

    /** A courier sends this request together with the last vote, so the decision may be another one. */
    private void commitOwnPart(TransactionId id, Request request, int entry, ExchangeMachine machine) {
        if (request.step() == Step.COMMIT && coordinator.isOwnCommitDue(id.position())) {
            TransactionReply reply = participant.commit(id, request.commands(), entry, machine);
            onAnswer(id.coordinator(), new Answer(id.position(), Step.COMMIT, reply), machine.agreedTimeMillis());
        }
    }
}
