// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.CheckContext;
import io.paxos.KeyedStateMachine;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.TransactionalStateMachine;
import io.paxos.internal.base.EmittedEvents;
import io.paxos.internal.base.EventOverflow;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.base.Overrides;
import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.simulation.client.AdaptedDiskMachine;
import io.paxos.model.Entry;
import io.paxos.model.GroupMessage;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.typed.Codec;
import io.paxos.typed.ValueMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls a state machine directly, without a cluster. Reports exceptions and null results as
 * {@link MachineCallException}.
 */
public final class GuardedMachine {

    private static final SessionId SESSION = new SessionId(1, 1);
    private static final Instant FIRST_COMMIT_TIME = Instant.parse("2030-01-01T00:00:00Z");

    private final StateMachine machine;
    private final Supplier<byte[]> stateBytes;
    private final Runnable beforeApply;
    private int agreedRelease;
    private int lastCommandNumber;
    private List<byte[]> lastEvents = List.of();
    private List<GroupMessage> lastMessages = List.of();

    public GuardedMachine(StateMachine machine, Supplier<byte[]> stateBytes, Runnable beforeApply) {
        this.beforeApply = beforeApply;
        this.machine = machine;
        this.stateBytes = stateBytes;
        agreeOn(release());
    }

    /** Makes {@link #apply} fail if the step of a {@link ValueMachine} breaks a rule for its state. */
    void checkSteps() {
        if (machine instanceof ValueMachine<?, ?, ?, ?, ?> values) {
            values.useInTest();
        }
    }

    int release() {
        return guard("release", machine::release);
    }

    int requiredRelease(ScriptedCommand command) {
        return guard(
                "requiredRelease", () -> machine.requiredRelease(command.bytes().clone()));
    }

    /** Sets the agreed release for later calls. At first it is the machine's own. */
    void agreeOn(int release) {
        agreedRelease = Math.max(1, release);
    }

    /** Returns the exception with which {@code validate} refuses the command, or null if it accepts it. */
    @Nullable
    Throwable refusalOf(byte[] command) {
        try {
            machine.validate(command.clone());
            return null;
        } catch (Exception | Error refusal) { // a real node also treats everything thrown as a refusal
            return refusal;
        }
    }

    boolean accepts(byte[] command) {
        return refusalOf(command) == null;
    }

    /** Returns whether the machine overrides {@code validate}. */
    boolean hasValidation() {
        return Overrides.mayOverride(AdaptedDiskMachine.unwrap(machine), StateMachine.class, "validate", byte[].class);
    }

    public byte[] apply(ScriptedCommand command) {
        beforeApply.run();
        lastCommandNumber = command.number();
        Entry entry = entryAt(lastCommandNumber, command.bytes().clone());
        lastEvents = entry.events();
        byte[] result = MachineCallException.guard("apply", () -> "for " + command, () -> machine.apply(entry));
        lastMessages = entry.messages();
        return result;
    }

    private Entry entryAt(int slot, byte[] command) {
        return new Entry(new Position(slot, 0), 1_000L * slot, SESSION, command)
                .withAgreedRelease(agreedRelease)
                .withCommitTime(FIRST_COMMIT_TIME.plusSeconds(slot));
    }

    /** Returns whether {@link EmittedEvents#markSqlError} was called for the last command. */
    boolean hasSqlError() {
        return lastEvents instanceof EmittedEvents emitted && emitted.hasSqlError();
    }

    /** Returns the distinct keys in sorted order. Returns empty if the machine has none. */
    Optional<byte[]> keysOf(ScriptedCommand command) {
        if (!(AdaptedDiskMachine.unwrap(machine) instanceof KeyedStateMachine keyed)) {
            return Optional.empty();
        }
        List<byte[]> keys = guard("keys", () -> keyed.keys(command.bytes().clone()));
        return Optional.of(
                JsonText.bytesOf(new TreeSet<>(keys.stream().map(JsonText::of).toList()).toString()));
    }

    /** Returns whether {@link #apply} has failed only to refuse a command whose text cannot be encoded. */
    boolean hasUndoneForItsText(MachineCallException failure) {
        Throwable cause = failure.getCause();
        EmittedEvents.LimitException limit = cause == null ? null : EmittedEvents.LimitException.causing(cause);
        return limit != null
                && limit.isOfText()
                && limit.endIn(AdaptedDiskMachine.unwrap(machine)) != EventOverflow.INCOMPLETE;
    }

    boolean isTransactional() {
        return AdaptedDiskMachine.unwrap(machine) instanceof TransactionalStateMachine transactional
                && transactional.isTransactional();
    }

    /** Returns the verdict of {@code check} as text. The machine must be transactional. */
    String check(List<ScriptedCommand> commands) {
        return checkAt(lastCommandNumber + 1, commands);
    }

    /** Like {@link #check}, at the times of the command with this number. */
    String checkAt(int number, List<ScriptedCommand> commands) {
        List<byte[]> copies =
                commands.stream().map(each -> each.bytes().clone()).toList();
        Supplier<Optional<String>> check = () -> machine instanceof AdaptedDiskMachine adapter
                ? adapter.check(copies)
                : ((TransactionalStateMachine) machine).check(copies);
        Optional<String> refusal = MachineCallException.guard(
                "check", () -> "for " + commands, () -> CheckContext.runAt(entryAt(number, new byte[0]), check));
        return refusal.map(reason -> "refuses with '" + reason + "'").orElse("accepts");
    }

    /** The machine must have keys. */
    void retain(HashSlotRange range) {
        if (machine instanceof AdaptedDiskMachine adapter) {
            run("retain", () -> adapter.retain(range));
        } else {
            run("retain", () -> ((KeyedStateMachine) machine).retain(range));
        }
    }

    /** Returns the events of the last command, each after its length, and then its messages. */
    byte[] lastEvents() {
        FieldBuffer all = FieldBuffer.empty();
        lastEvents.forEach(all::putBytes);
        for (GroupMessage message : lastMessages) {
            all.putBytes(message.command());
            all.putRaw((" to group " + message.group().orElse(0) + " or key ").getBytes(StandardCharsets.US_ASCII));
            message.key().ifPresent(all::putBytes);
            all.putRaw(" if refused ".getBytes(StandardCharsets.US_ASCII));
            message.commandIfRefused().ifPresent(all::putBytes);
        }
        return all.toArray();
    }

    byte[] query(ScriptedCommand read) {
        return MachineCallException.guard(
                "query", () -> "for " + read, () -> machine.query(read.bytes().clone()));
    }

    /** Returns the answer, or a fixed text if the query fails. {@link QueryCheck} reports such failures. */
    byte[] queryOrPlaceholder(ScriptedCommand read) {
        return answerTo(read).orElseGet(() -> "<no answer>".getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns empty if the query fails. */
    Optional<byte[]> answerTo(ScriptedCommand read) {
        try {
            return Optional.of(query(read).clone());
        } catch (MachineCallException failure) {
            return Optional.empty();
        }
    }

    /**
     * Returns the bytes from the function given to {@link StateMachineCheck#withDigest}, followed by
     * {@link StateMachine#digest()} if the machine has one.
     */
    byte[] digest() {
        byte[] own = ownDigest().orElse(new byte[0]); // first, because it opens an adapter's store
        byte[] state = guard("the function of withDigest", stateBytes::get);
        return FieldBuffer.empty().putRaw(state).putRaw(own).toArray();
    }

    Optional<byte[]> ownDigest() {
        return guard("digest", machine::digest).stream()
                .mapToObj(Codec.LONG::encode)
                .findAny();
    }

    /** Returns false for a machine on disk, whose snapshots are only numbers. {@link CheckpointCheck} covers it. */
    boolean takesSnapshots() {
        if (machine instanceof AdaptedDiskMachine) {
            return false;
        }
        try {
            release(capture());
            return true;
        } catch (MachineCallException failure) {
            if (failure.isUnsupported()) {
                return false;
            }
            throw failure;
        }
    }

    Snapshot capture() {
        return guard("snapshot", () -> machine.snapshot(agreedRelease));
    }

    /** Writes a capture and releases it. */
    byte[] write(Snapshot snapshot) {
        try {
            return guard("writeTo", () -> bytesOf(snapshot));
        } finally {
            release(snapshot);
        }
    }

    private void release(Snapshot snapshot) {
        run("releaseCapture", snapshot::releaseCapture);
    }

    /** Captures a snapshot and writes it at once. */
    byte[] snapshotBytes() {
        return write(capture());
    }

    /** Returns values that change when the state changes. */
    byte[][] observeState(boolean withSnapshot) {
        return new byte[][] {digest(), withSnapshot ? snapshotBytes() : new byte[0]};
    }

    boolean canSave() {
        return machine instanceof AdaptedDiskMachine || takesSnapshots();
    }

    /** Returns a snapshot, or an archive with the files of a store. Another check can {@link #load} it. */
    byte[] save() {
        return machine instanceof AdaptedDiskMachine adapter ? guard("checkpoint", adapter::pack) : snapshotBytes();
    }

    /** Replaces the state of a fresh instance with the output of {@link #save}. */
    void load(byte[] saved, String circumstances) {
        if (machine instanceof AdaptedDiskMachine adapter) {
            MachineCallException.guard("open", () -> circumstances, () -> adapter.unpack(saved));
        } else if (restore(saved, circumstances) > 0) { // A node refuses such a snapshot.
            throw new MachineCallException("restore left bytes unread " + circumstances, null);
        }
    }

    /** Restores a snapshot and returns the number of bytes that the machine left unread. */
    int restore(byte[] snapshot, String circumstances) {
        return MachineCallException.guard("restore", () -> circumstances, () -> {
            ByteArrayInputStream bytes = new ByteArrayInputStream(snapshot);
            machine.restore(new DataInputStream(bytes));
            return bytes.available();
        });
    }

    /** Calls {@code prepareRestore}, and returns its action. Returns null if the machine does not support it. */
    @Nullable
    Runnable prepareRestore(ByteArrayInputStream bytes, String circumstances) {
        Optional<Runnable> replace = MachineCallException.guard(
                "prepareRestore", () -> circumstances, () -> machine.prepareRestore(new DataInputStream(bytes)));
        return replace.isEmpty() ? null : () -> run("the action of prepareRestore", replace.get()::run);
    }

    static byte[] bytesOf(Snapshot snapshot) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        snapshot.writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private <T> T guard(String method, Callable<T> call) {
        return MachineCallException.guard(method, () -> "after " + lastCommandNumber + " commands", call);
    }

    private void run(String method, ThrowingRunnable<Exception> call) {
        MachineCallException.run(method, () -> "after " + lastCommandNumber + " commands", call);
    }
}
