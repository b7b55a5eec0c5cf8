// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import static io.paxos.internal.group.exchange.ScriptedGroup.bytes;
import static io.paxos.internal.group.exchange.ScriptedGroup.commands;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Command.Kind;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.Appliers;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.model.Entry;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests when a local reader may answer a read of one key although a proposal is in flight. */
class ReadsPastProposalsTest {

    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(1));
    private static final SessionId SESSION = SessionId.ofNode(SELF);
    private static final String KEY = "2 key";

    /** Each command is its own key. */
    private static final class Keyed implements Application {
        @Override
        public byte[] apply(Entry entry) {
            return new byte[0];
        }

        @Override
        public boolean isKeyed() {
            return true;
        }

        @Override
        public boolean isTransactional() {
            return true;
        }

        @Override
        public List<byte[]> keys(byte[] command) {
            return List.of(command);
        }
    }

    private final LogApplier applier = Appliers.of(new Keyed(), SESSION, 1);

    private Proposal next(long round, Kind kind, byte[] payload) {
        long slot = applier.applied() + 1;
        Command command = new Command(kind, SESSION, 1, slot, 0, payload);
        return new Proposal(slot, new Ballot(round, SELF), new Batch(0, 0, 0, List.of(command)).encode());
    }

    private boolean passes(Proposal inFlight) {
        ReadTask read = new ReadTask(ReadTask.Kind.LEASED, 0, 0, 1_000, new ReadTask.Reader() {
            @Override
            public void read() {
                applier.inFlight().dependOn(commands(KEY));
            }

            @Override
            public void answered(long slot, long ageMillis) {}

            @Override
            public void failed(ReadFailure failure) {
                throw new AssertionError(failure);
            }
        });
        var reads = new ApplyTask.Reads(1, List.of(new ApplyTask.Reads.Ready(read, 1, -1, null, List.of(inFlight))));
        return reads.readAll(applier, () -> 0).heldBack().isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"RANGE_STEP", "TRANSACTION", "EXCHANGE"})
    void aReadWaitsForEachStepOfASplitOrATransaction(Kind kind) {
        assertFalse(passes(next(1, kind, bytes("other"))));
    }

    @Test
    void aLaterBallotCanProposeOtherKeysInTheSameSlot() {
        assertTrue(passes(next(1, Kind.COMMAND, bytes("other"))));
        assertFalse(passes(next(2, Kind.COMMAND, bytes(KEY))));
    }

    /** Another group may already show its half of the transaction. */
    @Test
    void aProposalForAnotherKeyDoesNotHideALock() {
        ScriptedGroup coordinator = new ScriptedGroup();
        coordinator.log(
                new Submission(List.of(new Part(1, commands("1 own")), new Part(2, commands(KEY))), null, false));
        var prepare = coordinator.tables.coordinator().dueRequests(new Sender(1, 0), 2, (id, step) -> false, 1 << 20);
        applier.apply(List.of(next(1, Kind.SESSION_OPEN, new byte[0])));
        applier.apply(List.of(next(1, Kind.EXCHANGE, ExchangeCodec.encode(prepare))));
        assertTrue(applier.rules().hasLocks());

        assertFalse(passes(next(1, Kind.COMMAND, bytes("other"))));
    }
}
