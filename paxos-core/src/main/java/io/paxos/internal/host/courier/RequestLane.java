// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.courier;

import io.paxos.internal.group.exchange.Coordinator;
import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand;
import io.paxos.internal.group.exchange.ExchangeCommand.Answer;
import io.paxos.internal.group.exchange.ExchangeCommand.Replies;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Requests;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Step;
import io.paxos.internal.group.exchange.QueuedRequest;
import io.paxos.internal.group.exchange.TransactionId;
import io.paxos.internal.group.exchange.TransactionReply;
import io.paxos.internal.group.exchange.TransactionReply.Status;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Sends a coordinator's requests to one participant, and brings the replies into the coordinator's log. */
final class RequestLane {
    private static final int ANSWER_OVERHEAD_BYTES = 16;

    private final Courier courier;
    private final int participant;
    private final LaneBackoff backoff;

    /** The requests whose replies the coordinator has not applied yet. */
    private final TreeMap<Position, Step> inFlight = new TreeMap<>();

    /** @param participant a group, or {@link ExchangeCommand#OWN_GROUP} */
    RequestLane(Courier courier, int participant) {
        this.courier = courier;
        this.participant = participant;
        this.backoff = new LaneBackoff(courier);
    }

    /** After a failure, one commit is in flight at a time. Votes must still time out, because their locks wait. */
    void send(Coordinator coordinator) {
        while (!backoff.waits()) {
            int bytesMax = backoff.bytesMax();
            boolean isProbing = bytesMax == 0 && inFlight.containsValue(Step.COMMIT);
            Requests due = coordinator.dueRequests(
                    courier.sender(),
                    participant,
                    (id, step) -> inFlight.get(id) == step || (isProbing && step == Step.COMMIT),
                    bytesMax);
            if (due == null) {
                return;
            }
            send(due, coordinator);
        }
    }

    private void send(Requests all, Coordinator coordinator) {
        all.requests().forEach(request -> inFlight.put(request.transaction(), request.step()));
        boolean isOwn = participant == ExchangeCommand.OWN_GROUP;
        courier.submit(isOwn ? courier.group : participant, all, outcome -> {
            if (outcome instanceof CommandOutcome.Applied) {
                backoff.onSuccess();
            } else {
                backoff.onFailure();
            }
            if (isOwn) {
                all.requests().forEach(request -> inFlight.remove(request.transaction(), request.step()));
            } else {
                report(answersOf(all.requests(), outcome), coordinator);
            }
        });
    }

    private List<Answer> answersOf(List<Request> requests, CommandOutcome outcome) {
        List<TransactionReply> replies = outcome instanceof CommandOutcome.Applied applied
                ? ExchangeCodec.decodeReplies(applied.result())
                : requests.stream()
                        .map(each -> withoutResult(each.step(), outcome))
                        .toList();
        List<Answer> answers = new ArrayList<>();
        for (int i = 0; i < requests.size(); i++) {
            Request request = requests.get(i);
            if (replies.get(i).status() == Status.PENDING) {
                inFlight.remove(request.transaction(), request.step());
            } else if (replies.get(i).status() == Status.QUEUED) {
                repeatAtItsTurn(
                        request, ((CommandOutcome.Applied) outcome).position().slot());
            } else {
                answers.add(new Answer(request.transaction(), request.step(), fitting(replies.get(i))));
            }
        }
        return answers;
    }

    private void repeatAtItsTurn(Request queued, long slot) {
        var id = new TransactionId(courier.group, queued.transaction());
        courier.ports.awaitTurn(participant, new QueuedRequest(id, slot), () -> {
            inFlight.remove(queued.transaction(), queued.step());
            courier.wake();
        });
    }

    /** A commit or an abort is repeated until its group answers, unless that group does not exist. */
    private TransactionReply withoutResult(Step step, CommandOutcome outcome) {
        String group = "group " + participant;
        boolean isMissing = outcome instanceof CommandOutcome.Refused refused
                && refused.reason() == CommandOutcome.Reason.INVALID
                && !courier.ports.placement().groups().containsKey(participant);
        if (isMissing) {
            Status status = switch (step) {
                case PREPARE, LOCK -> Status.INVALID;
                case COMMIT -> Status.BROKEN;
                case DECIDE, ABORT -> Status.FORGOTTEN;
            };
            return TransactionReply.of(status, group + " does not exist");
        }
        return step.isFirst() && !(outcome instanceof CommandOutcome.ResultGone)
                ? TransactionReply.of(Status.UNREACHABLE, group + " did not vote in time")
                : TransactionReply.of(Status.PENDING);
    }

    private TransactionReply fitting(TransactionReply reply) {
        if (reply.bytes() + ANSWER_OVERHEAD_BYTES <= courier.limitBytes()) {
            return reply;
        }
        return TransactionReply.of(reply.status() == Status.COMMITTED ? Status.RESULTS_GONE : reply.status());
    }

    private void report(List<Answer> answers, Coordinator coordinator) {
        int from = 0;
        while (from < answers.size()) {
            int to = from;
            for (long bytes = 0; to < answers.size(); to++) {
                bytes += ANSWER_OVERHEAD_BYTES + answers.get(to).reply().bytes();
                if (bytes > courier.bytesMax() && to > from) {
                    break;
                }
            }
            List<Answer> some = answers.subList(from, to);
            courier.submit(
                    courier.group,
                    new Replies(participant, some),
                    outcome -> some.forEach(answer -> inFlight.remove(answer.transaction(), answer.step())));
            from = to;
        }
        courier.requestLaneOf(ExchangeCommand.OWN_GROUP).commitAfter(answers, coordinator);
    }

    /** Sends the commits of the coordinator's own parts right after the deciding votes, which saves a slot. */
    private void commitAfter(List<Answer> answers, Coordinator coordinator) {
        List<Request> commits = new ArrayList<>();
        long bytes = 0;
        for (Answer answer : answers) {
            Request commit =
                    answer.reply().status() == Status.PREPARED || answer.reply().isApplied()
                            ? coordinator.ownCommitAfterOneVote(answer.transaction())
                            : null;
            bytes += commit == null ? 0 : commit.bytes();
            if (commit != null && bytes <= courier.bytesMax()) {
                commits.add(commit);
            }
        }
        if (!commits.isEmpty()) {
            send(new Requests(Sender.OWN, Position.FIRST, commits), coordinator);
        }
    }
}
