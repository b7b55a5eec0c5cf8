// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.group.exchange.ExchangeCommand.Answer;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Requests;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Step;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.group.exchange.TransactionReply.Status;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The transactions that a group coordinates, and their recent outcomes. Thread-safe. */
public final class Coordinator {
    private record OpenPart(OpenTransaction transaction, int index) {
        boolean isDue() {
            return transaction.isDue(index);
        }
    }

    private final TreeMap<Position, OpenTransaction> open = new TreeMap<>();

    /** The unfinished parts, by their group and id. */
    private final TreeMap<Integer, TreeMap<Position, OpenPart>> unfinished = new TreeMap<>();

    private final ReplyTable outcomes = new ReplyTable();

    /**
     * The outcomes that have left {@link #outcomes}, without large results. A few of those can displace an outcome
     * before its caller has it. No snapshot holds these, and no command depends on them.
     */
    private final ReplyTable displaced = new ReplyTable();

    private final ExchangeLimits limits;
    private boolean isUpgraded;
    private long openBytes;

    // The open transactions that are not aborted.
    private int activeCount;
    private long activeCommandBytes;

    private long committedCount;
    private long abortedCount;

    Coordinator(ExchangeLimits limits) {
        this.limits = limits;
    }

    /** Continues with the rules of version 2. */
    synchronized void upgrade() {
        isUpgraded = true;
        open.values().stream().filter(each -> each.step() == Step.ABORT).forEach(this::dropCommands);
    }

    synchronized boolean isUpgraded() {
        return isUpgraded;
    }

    private void dropCommands(OpenTransaction aborted) {
        openBytes -= aborted.bytes();
        aborted.dropCommands();
        openBytes += aborted.bytes();
    }

    /** Returns why the table cannot take the transaction, or null. */
    synchronized @Nullable String obstacleOf(List<Part> parts) {
        if (!isUpgraded) {
            return obstacleInVersion1(parts);
        }
        for (Part part : parts.subList(1, parts.size())) {
            if (hasUsedItsShare(part.group())) {
                return "too many transactions wait for group " + part.group() + "; try again later";
            }
        }
        return null;
    }

    /**
     * The transactions that wait for a group may take as much of the table as they leave free, and one always fits. So
     * failed groups cannot keep the others out. Aborted transactions count only against the group that they wait for.
     */
    private boolean hasUsedItsShare(int group) {
        TreeMap<Position, OpenPart> parts = unfinished.get(group);
        int freeCount = limits.openMax() - activeCount;
        long freeBytes = limits.openBytesMax() - activeCommandBytes;
        if (parts == null
                || (parts.size() < Math.min(limits.openPerGroupMax(), freeCount) && activeCommandBytes < freeBytes)) {
            return false;
        }
        int waiting = 0;
        int active = 0;
        long bytes = 0;
        for (OpenPart part : parts.values()) {
            if (part.isDue()) {
                waiting++;
                if (part.transaction.step() != Step.ABORT) {
                    active++;
                    bytes += part.transaction.commandBytes();
                }
            }
        }
        return waiting >= limits.openPerGroupMax() || (active > 0 && (active >= freeCount || bytes >= freeBytes));
    }

    private @Nullable String obstacleInVersion1(List<Part> parts) {
        if (open.size() >= limits.openMax() || openBytes >= limits.openBytesMax()) {
            return "the coordinating group has " + open.size() + " open transactions; try again later";
        }
        for (Part part : parts) {
            TreeMap<Position, OpenPart> waiting = unfinished.get(part.group());
            if (waiting != null && waiting.size() >= limits.openPerGroupMax()) {
                return waiting.size() + " transactions wait for group " + part.group() + "; try again later";
            }
        }
        return null;
    }

    /** Chooses how a new transaction is decided. The choice is permanent, so that only one log can decide. */
    synchronized Step firstStepOf(Submission submission) {
        if (!isUpgraded || !submission.locksInOrder(limits.orderedPartsMax())) {
            return Step.PREPARE;
        }
        List<Part> parts = submission.parts();
        return submission.mayDelegate()
                        && parts.size() == 2
                        && mayDecideMore(parts.get(1).group())
                ? Step.DECIDE
                : Step.LOCK;
    }

    /** Bounds the locks that stay here while the group is down. The oldest request times out first. */
    private boolean mayDecideMore(int group) {
        Collection<OpenPart> parts =
                unfinished.getOrDefault(group, new TreeMap<>()).values();
        return parts.size() < limits.openPerGroupMax()
                && parts.stream()
                        .filter(OpenPart::isDue)
                        .limit(1)
                        .noneMatch(part -> part.transaction.hasTimedOut(part.index));
    }

    synchronized void add(OpenTransaction transaction) {
        open.put(transaction.id, transaction);
        openBytes += transaction.bytes();
        if (transaction.step() != Step.ABORT) {
            countAsActive(transaction, 1);
        }
        for (int part = 0; part < transaction.parts.size(); part++) {
            if (!transaction.isFinished(part)) {
                unfinished
                        .computeIfAbsent(transaction.groupOf(part), group -> new TreeMap<>())
                        .put(transaction.id, new OpenPart(transaction, part));
            }
        }
    }

    private void countAsActive(OpenTransaction transaction, int change) {
        activeCount += change;
        activeCommandBytes += (long) change * transaction.commandBytes();
    }

    private @Nullable OpenPart find(int group, Position id) {
        TreeMap<Position, OpenPart> ofGroup = unfinished.get(group);
        return ofGroup == null ? null : ofGroup.get(id);
    }

    synchronized List<byte[]> ownCommandsOf(Position id) {
        return Objects.requireNonNull(open.get(id)).parts.get(0).commands();
    }

    /** Records how the wait of the own part has ended. A refused part has no lock that an abort would release. */
    synchronized void onOwnVote(Position id, TransactionReply vote) {
        Step step = Objects.requireNonNull(open.get(id)).step();
        var _ = onAnswer(ExchangeCommand.OWN_GROUP, new Answer(id, step, vote));
    }

    /** Records the answer of a group. If that aborts the transaction, returns the abort of the own part. */
    synchronized @Nullable Request onAnswer(int group, Answer answer) {
        OpenPart part = find(group, answer.transaction());
        if (part == null) {
            return null;
        }
        OpenTransaction transaction = part.transaction;
        TransactionReply reply = answer.reply();
        boolean lacksSpace = !reply.results().isEmpty() && openBytes + reply.bytes() > 2L * limits.openBytesMax();
        long bytesBefore = transaction.bytes();
        boolean wasUndecided = transaction.step().isFirst();
        TransactionReply kept = lacksSpace ? TransactionReply.of(Status.RESULTS_GONE) : reply;
        if (!transaction.onReply(part.index, answer.step(), kept, limits.resultBytesMax())) {
            return null;
        }
        openBytes += transaction.bytes() - bytesBefore;
        boolean aborts = wasUndecided && transaction.step() == Step.ABORT;
        if (aborts) {
            IntStream.range(0, transaction.parts.size())
                    .filter(transaction::isFinished)
                    .forEach(each -> forgetPart(transaction.groupOf(each), transaction.id));
            addOutcome(transaction, OpenTransaction.abortedOutcome(group, reply));
            countAsActive(transaction, -1);
            if (isUpgraded) {
                dropCommands(transaction);
            }
        }
        if (transaction.isFinished(part.index)) {
            forgetPart(group, transaction.id);
        }
        if (transaction.isFinished()) {
            open.remove(transaction.id);
            openBytes -= transaction.bytes();
            if (transaction.step() == Step.COMMIT) {
                addOutcome(transaction, transaction.committedOutcome());
                countAsActive(transaction, -1);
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
        outcomes.shrinkTo(limits.outcomesMax() - 1, limits.outcomeBytesMax() - outcome.bytes(), this::onDisplaced);
        outcomes.put(new TransactionId(ExchangeCommand.OWN_GROUP, transaction.id), outcome);
        count(outcome);
    }

    private void onDisplaced(TransactionId id, TransactionReply outcome) {
        boolean isSmall = outcome.bytes() <= limits.outcomeBytesMax() / limits.outcomesMax();
        displaced.put(id, isSmall ? outcome : outcome.withoutResults());
    }

    /** Keeps only the last outcomes. Call it once the waiting callers have theirs. */
    synchronized void forgetOldOutcomes() {
        displaced.shrinkTo(limits.outcomesMax() - outcomes.size(), Long.MAX_VALUE, (id, old) -> {});
    }

    /** Counts the outcome of an attempt. */
    synchronized void count(TransactionReply outcome) {
        if (outcome.isApplied()) {
            committedCount++;
        } else {
            abortedCount++;
        }
    }

    /** Returns whether the decision is to commit, and the coordinator's own part is not applied yet. */
    synchronized boolean isOwnCommitDue(Position id) {
        OpenPart own = find(ExchangeCommand.OWN_GROUP, id);
        return own != null && own.transaction.step() == Step.COMMIT;
    }

    /** Returns the outcome of a transaction whose submission is applied, or null if it has none yet. */
    synchronized @Nullable TransactionReply outcomeOf(Position id) {
        var own = new TransactionId(ExchangeCommand.OWN_GROUP, id);
        TransactionReply whole = outcomes.get(own);
        TransactionReply outcome = whole != null ? whole : displaced.get(own);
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

    /** Returns the oldest transaction that waits for the group, or null. */
    public synchronized @Nullable Position oldestDue(int group) {
        TreeMap<Position, OpenPart> parts = unfinished.get(group);
        return parts == null
                ? null
                : parts.values().stream()
                        .filter(OpenPart::isDue)
                        .map(part -> part.transaction.id)
                        .findFirst()
                        .orElse(null);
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
            if (part.isDue() && !isOmitted.test(transaction.id, transaction.dueStep())) {
                Request request = transaction.requestOf(part.index, transaction.dueStep());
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
        return transaction == null
                        || transaction.parts.size() > 2
                        || !transaction.step().isFirst()
                ? null
                : transaction.requestOf(0, Step.COMMIT);
    }

    synchronized ExchangeStatus.Transactions status() {
        List<ExchangeStatus.Coordinated> all = new ArrayList<>();
        for (OpenTransaction each : open.values()) {
            List<Integer> awaited = IntStream.range(0, each.parts.size())
                    .filter(part -> each.isDue(part) || (part == 0 && each.isQueued()))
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

    synchronized void readFrom(FieldBuffer in) {
        committedCount = in.getLong();
        abortedCount = in.getLong();
        in.getList(() -> OpenTransaction.readFrom(in)).forEach(this::add);
        outcomes.readFrom(in);
        outcomes.readParticipantsFrom(in);
    }
}
