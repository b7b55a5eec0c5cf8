// SPDX-License-Identifier: Apache-2.0
package io.paxos.exchange;

import io.paxos.exchange.ExchangeCommand.Answer;
import io.paxos.exchange.ExchangeCommand.Part;
import io.paxos.exchange.ExchangeCommand.Request;
import io.paxos.exchange.ExchangeCommand.Requests;
import io.paxos.exchange.ExchangeCommand.Sender;
import io.paxos.exchange.ExchangeCommand.Step;
import io.paxos.exchange.TransactionReply.Status;
import io.paxos.message.buffer.FieldBuffer;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The transactions that a group coordinates, and their recent outcomes. Thread-safe. */
public final class Coordinator {
    /** Maximum number of open transactions. */
    public static final int OPEN_MAX = 4_096;

    /** Maximum number of transactions that wait for one group. A failed group then cannot fill the table. */
    static final int OPEN_PER_GROUP_MAX = 1_024;

    private static final int OPEN_BYTES_MAX = 32 << 20;
    private static final int OUTCOMES_MAX = 8_192;
    private static final int OUTCOME_BYTES_MAX = 8 << 20;

    private record OpenPart(OpenTransaction transaction, int index) {}

    private final TreeMap<Position, OpenTransaction> open = new TreeMap<>();

    /** The unfinished parts, by their group and id. */
    private final TreeMap<Integer, TreeMap<Position, OpenPart>> unfinished = new TreeMap<>();

    private final ReplyTable outcomes = new ReplyTable();
    private long openBytes;
    private long committedCount;
    private long abortedCount;

    /** Returns why the table cannot take the transaction, or null. */
    synchronized @Nullable String obstacleOf(List<Part> parts) {
        if (open.size() >= OPEN_MAX || openBytes >= OPEN_BYTES_MAX) {
            return "the coordinating group has " + open.size() + " open transactions; try again later";
        }
        for (Part part : parts) {
            TreeMap<Position, OpenPart> waiting = unfinished.get(part.group());
            if (waiting != null && waiting.size() >= OPEN_PER_GROUP_MAX) {
                return waiting.size() + " transactions wait for group " + part.group() + "; try again later";
            }
        }
        return null;
    }

    synchronized void add(OpenTransaction transaction) {
        open.put(transaction.id, transaction);
        openBytes += transaction.bytes();
        for (int part = 0; part < transaction.parts.size(); part++) {
            if (!transaction.isFinished(part)) {
                unfinished
                        .computeIfAbsent(transaction.groupOf(part), group -> new TreeMap<>())
                        .put(transaction.id, new OpenPart(transaction, part));
            }
        }
    }

    private @Nullable OpenPart find(int group, Position id) {
        TreeMap<Position, OpenPart> ofGroup = unfinished.get(group);
        return ofGroup == null ? null : ofGroup.get(id);
    }

    /** Records the answer of a group. If that aborts the transaction, returns the abort of the own part. */
    synchronized @Nullable Request onAnswer(int group, Answer answer) {
        OpenPart part = find(group, answer.transaction());
        if (part == null) {
            return null;
        }
        OpenTransaction transaction = part.transaction;
        TransactionReply reply = answer.reply();
        boolean lacksSpace = !reply.results().isEmpty() && openBytes + reply.bytes() > 2L * OPEN_BYTES_MAX;
        long bytesBefore = transaction.bytes();
        if (!transaction.onReply(
                part.index, answer.step(), lacksSpace ? TransactionReply.of(Status.RESULTS_GONE) : reply)) {
            return null;
        }
        openBytes += transaction.bytes() - bytesBefore;
        boolean aborts = answer.step() == Step.PREPARE && transaction.step() == Step.ABORT;
        if (aborts) {
            forgetPart(ExchangeCommand.OWN_GROUP, transaction.id);
            addOutcome(transaction, answer.reply());
        }
        if (transaction.isFinished(part.index)) {
            forgetPart(group, transaction.id);
        }
        if (transaction.isFinished()) {
            open.remove(transaction.id);
            openBytes -= transaction.bytes();
            if (transaction.step() == Step.COMMIT) {
                addOutcome(transaction, transaction.committedOutcome());
            }
        }
        return aborts ? transaction.requestOf(0, Step.ABORT) : null;
    }

    private void forgetPart(int group, Position id) {
        unfinished.computeIfPresent(group, (key, parts) -> {
            parts.remove(id);
            return parts.isEmpty() ? null : parts;
        });
    }

    private void addOutcome(OpenTransaction transaction, TransactionReply reply) {
        TransactionReply outcome = reply.withParticipants(
                transaction.parts.stream().skip(1).map(Part::group).toList());
        outcomes.shrinkTo(OUTCOMES_MAX - 1, OUTCOME_BYTES_MAX - outcome.bytes());
        outcomes.put(new TransactionId(ExchangeCommand.OWN_GROUP, transaction.id), outcome);
        count(outcome);
    }

    /** Counts the outcome of an attempt. */
    synchronized void count(TransactionReply outcome) {
        switch (outcome.status()) {
            case COMMITTED, RESULTS_GONE, BROKEN -> committedCount++;
            default -> abortedCount++;
        }
    }

    /** Returns whether the decision is to commit, and the coordinator's own part is not applied yet. */
    synchronized boolean isOwnCommitDue(Position id) {
        OpenPart own = find(ExchangeCommand.OWN_GROUP, id);
        return own != null && own.transaction.step() == Step.COMMIT;
    }

    /** Returns the outcome of a transaction whose submission is applied, or null if it has none yet. */
    synchronized @Nullable TransactionReply outcomeOf(Position id) {
        TransactionReply outcome = outcomes.get(new TransactionId(ExchangeCommand.OWN_GROUP, id));
        if (outcome != null) {
            return outcome;
        }
        OpenTransaction transaction = open.get(id);
        if (transaction != null && transaction.step() == Step.ABORT) {
            return TransactionReply.of(Status.UNREACHABLE, "the transaction was aborted");
        }
        return transaction == null ? TransactionReply.of(Status.FORGOTTEN) : null;
    }

    // ---- couriers ----

    public synchronized boolean hasOpenTransactions() {
        return !open.isEmpty();
    }

    /** Returns the groups with unfinished parts. They may include {@link ExchangeCommand#OWN_GROUP}. */
    public synchronized List<Integer> awaitedGroups() {
        return List.copyOf(unfinished.keySet());
    }

    /**
     * Returns the due requests for a group in the order of their ids, or null if there are none.
     *
     * @param coordinator this group
     * @param isOmitted selects the requests to leave out, by their transaction and step
     * @param bytesMax only a single request can exceed this size
     */
    public synchronized @Nullable Requests dueRequests(
            Sender coordinator, int group, BiPredicate<Position, Step> isOmitted, int bytesMax) {
        TreeMap<Position, OpenPart> parts = unfinished.get(group);
        if (parts == null) {
            return null;
        }
        List<Request> due = new ArrayList<>();
        long bytes = 0;
        for (OpenPart part : parts.values()) {
            OpenTransaction transaction = part.transaction;
            if (transaction.isDue(part.index) && !isOmitted.test(transaction.id, transaction.step())) {
                Request request = transaction.requestOf(part.index, transaction.step());
                bytes += request.bytes();
                if (bytes > bytesMax && !due.isEmpty()) {
                    break;
                }
                due.add(request);
            }
        }
        Sender sender = group == ExchangeCommand.OWN_GROUP ? Sender.OWN : coordinator;
        return due.isEmpty() ? null : new Requests(sender, parts.firstKey(), due);
    }

    /** Returns the commit of the coordinator's own part if one vote decides the transaction, and otherwise null. */
    public synchronized @Nullable Request ownCommitAfterOneVote(Position id) {
        OpenTransaction transaction = open.get(id);
        return transaction == null || transaction.parts.size() > 2 || transaction.step() != Step.PREPARE
                ? null
                : transaction.requestOf(0, Step.COMMIT);
    }

    synchronized ExchangeStatus.Transactions status() {
        List<ExchangeStatus.Coordinated> all = new ArrayList<>();
        for (OpenTransaction each : open.values()) {
            List<Integer> awaited = IntStream.range(0, each.parts.size())
                    .filter(each::isDue)
                    .mapToObj(each::groupOf)
                    .toList();
            all.add(new ExchangeStatus.Coordinated(each.id, each.step(), each.sinceMillis, awaited));
        }
        return new ExchangeStatus.Transactions(all, committedCount, abortedCount);
    }

    // ---- snapshots ----

    synchronized void writeTo(FieldBuffer out) {
        out.putLong(committedCount).putLong(abortedCount);
        out.putList(List.copyOf(open.values()), transaction -> transaction.writeTo(out));
        outcomes.writeTo(out);
        outcomes.writeParticipantsTo(out);
    }

    static Coordinator readFrom(FieldBuffer in) {
        Coordinator coordinator = new Coordinator();
        coordinator.committedCount = in.getLong();
        coordinator.abortedCount = in.getLong();
        in.getList(() -> OpenTransaction.readFrom(in)).forEach(coordinator::add);
        coordinator.outcomes.readFrom(in);
        coordinator.outcomes.readParticipantsFrom(in);
        return coordinator;
    }
}
