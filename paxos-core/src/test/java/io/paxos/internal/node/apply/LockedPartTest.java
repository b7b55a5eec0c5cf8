// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.build.GoldenFile;
import io.paxos.internal.base.CheckInputs;
import io.paxos.internal.base.EntryTimes;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.base.LockedInputs;
import io.paxos.internal.facade.node.StateMachineAdapter;
import io.paxos.internal.group.GroupRules;
import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Requests;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Step;
import io.paxos.internal.group.exchange.ExchangeLimits;
import io.paxos.internal.group.exchange.ExchangeTables;
import io.paxos.internal.group.exchange.SlotLocks;
import io.paxos.internal.group.exchange.TransactionId;
import io.paxos.internal.group.exchange.TransactionReply;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.internal.node.failure.OpenFailure;
import io.paxos.internal.node.failure.SkipTable;
import io.paxos.model.Entry;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The inputs of a part that is checked in one slot, and applied in a later one. */
class LockedPartTest {
    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));
    private static final SessionId OWN = SessionId.ofNode(SELF);
    private static final byte[] COMMAND = Codec.STRING.encode("pay");

    private final List<Integer> releases = new ArrayList<>();

    private static Command command(Command.Kind kind, long sequence, byte[] payload) {
        return new Command(kind, OWN, 1, sequence, 0, payload);
    }

    private static Command request(long sequence, Step step) {
        var request = new Request(Position.FIRST, step, List.of(COMMAND), null, null);
        var all = new Requests(new Sender(1, 0), Position.FIRST, List.of(request));
        return command(Command.Kind.EXCHANGE, sequence, ExchangeCodec.encode(all, true));
    }

    private static void apply(LogApplier log, Command... commands) {
        var batch = new Batch(0, 0, 0, List.of(commands));
        log.apply(List.of(new Proposal(log.applied() + 1, new Ballot(1, SELF), batch.encode())));
    }

    /** Locks at release 2, raises the release to 3, commits, and then applies an ordinary command. */
    private static void commitAfterARise(Application application) {
        LogApplier log = Appliers.of(application, OWN, 1);
        apply(log, command(Command.Kind.SESSION_OPEN, 1, new byte[0]), rise(2, 2), request(3, Step.LOCK));
        apply(log, rise(4, 3));
        assertDoesNotThrow(
                () -> log.rules().readSections(ByteBuffer.wrap(log.rules().encodeSections())));
        apply(log, request(5, Step.COMMIT), command(Command.Kind.COMMAND, 6, COMMAND));
    }

    private static Command rise(long sequence, int release) {
        return command(
                Command.Kind.AGREED_RELEASE,
                sequence,
                FieldBuffer.empty().putInt(release).toArray());
    }

    @Test
    void aPartKeepsTheReleaseOfItsTrialAfterARise() {
        var machine = ValueMachine.of(
                        Codecs.of(Codec.STRING, Codec.STRING), "", Codec.STRING, (state, command, entry) -> {
                            releases.add(entry.agreedRelease());
                            return new Transition<>(state, entry.agreedRelease() < 3 ? "paid" : "refused");
                        })
                .withTransactions("refused"::equals)
                .withRelease(3, command -> 1);

        commitAfterARise(StateMachineAdapter.of(machine, Path.of("unused")));

        assertEquals(List.of(2, 2, 3), releases, "the trial, the part, and the ordinary command");
    }

    /** The applier of transactions cannot continue in the middle of a slot, so only a rebuild gets past the part. */
    @Test
    void aPartThatThrowsNeverCountsAsUndone() {
        var calls = new AtomicInteger();
        var machine = ValueMachine.of(
                        Codecs.of(Codec.STRING, Codec.STRING),
                        "",
                        Codec.STRING,
                        (state, command) -> new Transition<>(state, "paid " + 1 / (2 - calls.incrementAndGet())))
                .withTransactions("refused"::equals)
                .withRelease(3, command -> 1);

        ApplyFailedException failed = assertThrows(
                ApplyFailedException.class, () -> commitAfterARise(StateMachineAdapter.of(machine, Path.of("unused"))));

        assertEquals(FailedCall.Kind.PART, failed.call().kind());
        assertEquals(OpenFailure.Cause.THROWN, failed.failureCause());
    }

    /** During an upgrade, the check of one replica asks for the release, while that of another does not. */
    @Test
    void aPartKeepsItsReleaseAlthoughItsCheckHasNotAskedForIt() {
        commitAfterARise(new Application() {
            @Override
            public byte[] apply(Entry entry) {
                releases.add(entry.agreedRelease());
                return new byte[0];
            }

            @Override
            public int release() {
                return 3;
            }
        });

        assertEquals(List.of(2, 3), releases);
    }

    /** The sample is a record of a store, which every later release must replay. */
    @Test
    void theReplayOfAStoreRebuildsTheInputsOfALock() throws IOException {
        Application application = Entry::command;
        var rules = new GroupRules(application);
        var skips = new SkipTable();
        var slot = new CurrentSlot(application, rules, new EventRecording(skips), skips);
        var tables = new ReplicatedTables();
        tables.agreedRelease = 2;
        tables.commitMicros = 6;
        slot.begin(4, 5, tables, GoldenFile.read("exchange", "tape-v2.hex"));
        rules.beginSlot(slot);

        rules.apply(slot.nextPosition(), request(1, Step.LOCK));

        var rebuilt = ExchangeTables.readSection(ByteBuffer.wrap(rules.encodeSections()), ExchangeLimits.STANDARD);
        var inputs = new LockedInputs(2, new EntryTimes(5, 6), new LockedInputs.Origin(new Position(4, 1), OWN));
        assertEquals(
                List.of(new SlotLocks.Lock(new TransactionId(1, Position.FIRST), List.of(7), 4, 5, inputs)),
                rebuilt.locks().all());
    }

    @Test
    void theReplayOfACommitTriesNothing() throws IOException {
        var application = new Application() {
            @Override
            public byte[] apply(Entry entry) {
                throw new AssertionError("the store includes the command");
            }

            @Override
            public Optional<String> check(List<byte[]> commands, CheckInputs inputs) {
                throw new AssertionError("the store is past the check");
            }
        };
        var rules = new GroupRules(application);
        var skips = new SkipTable();
        var slot = new CurrentSlot(application, rules, new EventRecording(skips), skips);
        slot.begin(4, 5, new ReplicatedTables(), GoldenFile.read("exchange", "tape-v2.hex"));
        rules.beginSlot(slot);
        rules.apply(slot.nextPosition(), request(1, Step.LOCK));
        slot.begin(5, 6, new ReplicatedTables(), new byte[7]); // no message, result, cause or refusal
        rules.beginSlot(slot);

        byte[] replies = rules.apply(slot.nextPosition(), request(2, Step.COMMIT));

        assertEquals(
                TransactionReply.Status.RESULTS_GONE,
                ExchangeCodec.decodeReplies(replies).get(0).status());
    }
}
