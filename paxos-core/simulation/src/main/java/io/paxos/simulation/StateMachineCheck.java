// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.DiskStateMachine;
import io.paxos.StateMachine;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.client.TemporaryStores;
import io.paxos.internal.simulation.machine.BatchCheck;
import io.paxos.internal.simulation.machine.CheckProgress;
import io.paxos.internal.simulation.machine.CheckSubject;
import io.paxos.internal.simulation.machine.CheckpointCheck;
import io.paxos.internal.simulation.machine.CommandScript;
import io.paxos.internal.simulation.machine.DeterminismCheck;
import io.paxos.internal.simulation.machine.ExpectedOutputs;
import io.paxos.internal.simulation.machine.GeneratedWorkload;
import io.paxos.internal.simulation.machine.MachineCallException;
import io.paxos.internal.simulation.machine.QueryCheck;
import io.paxos.internal.simulation.machine.Recording;
import io.paxos.internal.simulation.machine.RecordingFile;
import io.paxos.internal.simulation.machine.RecoveryCheck;
import io.paxos.internal.simulation.machine.RestoreCheck;
import io.paxos.internal.simulation.machine.SplitCheck;
import io.paxos.internal.simulation.machine.UpgradeCheck;
import io.paxos.internal.simulation.machine.ValidationCheck;
import io.paxos.internal.simulation.machine.VerdictCheck;
import io.paxos.internal.simulation.machine.jvm.OtherJvmCheck;
import io.paxos.internal.simulation.wallclock.RealTime;
import io.paxos.typed.Codec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Tests whether a state machine can be replicated. It works in any test framework, and in a plain {@code main}:
 *
 * <pre>{@code
 * StateMachineCheck.of(Stock::new, orders, random -> new Reserve("tea", random.nextInt(5)))
 *         .withSeeds(1, 200)
 *         .reportingTo(Path.of("target/simulation"))
 *         .assertGood();
 * }</pre>
 *
 * <p>A bug causes an {@link AssertionError} that names the seed. Findings that prove no bug, and checks that could not
 * run, cause warnings on {@code System.err}. {@link #strict} turns them into failures. A long check reports its
 * progress there every ten seconds.
 *
 * <p>Pass a {@link DiskStateMachine} closed. The check opens each instance in a temporary directory, and varies its
 * batches. It closes all instances and deletes their directories, also after a failure.
 *
 * <p>Instances are immutable. The checks run on the caller's thread, except for {@code flush} and {@code checkpoint}.
 * For a deterministic state machine, the same seeds and workload give the same verdict, unless a search reaches its
 * {@linkplain #withSearchTimeMax time limit}.
 *
 * @param <M> the state machine
 */
public final class StateMachineCheck<M extends StateMachine> {

    private static final int UPGRADE_SEEDS_MAX = 5;

    private final Workload<?, ?, ?> workload;
    private final CheckSettings<M> settings;
    private final Supplier<M> stateMachines;

    private StateMachineCheck(Supplier<M> stateMachines, Workload<?, ?, ?> workload, CheckSettings<M> settings) {
        this.workload = workload;
        this.settings = settings;
        this.stateMachines = stateMachines;
    }

    /**
     * Creates a check with the seeds 1 to 100.
     *
     * @param stateMachines creates a new instance in its initial state at each call
     * @param workload supplies the commands and the model; the check does not use the workload's own state machine
     * @throws IllegalStateException if {@code paxos-core} has another version than {@code paxos-simulation}
     */
    public static <M extends StateMachine> StateMachineCheck<M> of(
            Supplier<M> stateMachines, Workload<?, ?, ?> workload) {
        CoreVersion.requireSame();
        return new StateMachineCheck<>(
                Objects.requireNonNull(stateMachines, "stateMachines"),
                Objects.requireNonNull(workload, "workload"),
                new CheckSettings<>());
    }

    /**
     * Creates a check that needs no model. A further instance of the state machine serves as the specification. The
     * check finds nondeterminism, faulty snapshots and commands that stop a node. It cannot know whether a result is
     * the one that you intend, and it sends no queries. For both, write a {@link Workload}.
     *
     * @param stateMachines creates a new instance in its initial state at each call
     * @param codec encodes the commands; {@link Codec#BYTES} for an untyped state machine
     * @param commands returns one command. Its argument is the only permitted source of randomness
     */
    public static <M extends StateMachine, C> StateMachineCheck<M> of(
            Supplier<M> stateMachines, Codec<C> codec, Function<SplittableRandom, ? extends C> commands) {
        return of(stateMachines, new GeneratedWorkload<>(stateMachines, codec, commands));
    }

    /**
     * Returns a copy that also compares the states of instances in this JVM. {@link StateMachine#digest()} is always
     * compared, in other JVMs too.
     *
     * @param bytes returns the whole state or a hash of it, without changing it. For a {@link DiskStateMachine}, it
     *     must include the open transaction
     */
    public StateMachineCheck<M> withDigest(Function<? super M, byte[]> bytes) {
        return change(copy -> copy.digest = Objects.requireNonNull(bytes, "bytes"));
    }

    /** Returns a copy with other cluster sizes, load and faults. */
    StateMachineCheck<M> with(SimulationOptions other) {
        return change(copy -> copy.options = Objects.requireNonNull(other, "options"));
    }

    /**
     * Returns a copy that simulates one cluster for each of {@code count} consecutive seeds. The other checks use the
     * first seed.
     *
     * @throws IllegalArgumentException if {@code count} is below 1
     */
    public StateMachineCheck<M> withSeeds(long first, int count) {
        AllowedRange.require("seeds", count, 1, Integer.MAX_VALUE);
        return change(copy -> {
            copy.firstSeed = first;
            copy.seedCount = count;
        });
    }

    /** Returns a copy that writes an HTML report of a failing cluster into the directory. By default it writes none. */
    public StateMachineCheck<M> reportingTo(Path directory) {
        return change(copy -> copy.reportDirectory = directory);
    }

    /**
     * Returns a copy that allows snapshots of equal states to have different bytes, for example in another order.
     *
     * <p>By default the bytes must be equal. Comparing them reveals differences in state that no answer has shown yet.
     * Equal bytes also let a node resume an interrupted snapshot transfer from a different member.
     */
    public StateMachineCheck<M> withSnapshotBytesUnequal() {
        return change(copy -> copy.requiresEqualSnapshots = false);
    }

    /**
     * Returns a copy that starts no other JVMs. That copy misses a dependence on the date, the locale and other
     * defaults of the JVM. It also misses hash orders that differ only between JVMs.
     */
    public StateMachineCheck<M> withoutOtherJvms() {
        return change(copy -> copy.usesOtherJvms = false);
    }

    /** Returns a copy that passes each warning to the receiver instead of printing it. Replaces {@link #strict}. */
    public StateMachineCheck<M> warningsTo(Consumer<String> receiver) {
        return change(copy -> copy.warnings = Objects.requireNonNull(receiver, "receiver"));
    }

    /** Returns a copy that throws an {@link AssertionError} for the first warning. Replaces {@link #warningsTo}. */
    public StateMachineCheck<M> strict() {
        return warningsTo(warning -> {
            throw new AssertionError(warning);
        });
    }

    /** Returns a copy that passes each progress report to the receiver instead of printing it. */
    public StateMachineCheck<M> progressTo(Consumer<String> receiver) {
        return change(copy -> copy.progress = Objects.requireNonNull(receiver, "receiver"));
    }

    /**
     * Returns a copy with another limit on the real time of one seed's linearizability search; ten seconds by default.
     * The check searches only if the model rejects the log's order. At the limit, the seed is undecided and fails.
     *
     * @throws IllegalArgumentException if the limit is below one millisecond
     */
    public StateMachineCheck<M> withSearchTimeMax(Duration limit) {
        long millis = TimeUnit.MILLISECONDS.convert(limit);
        checkArgument(millis >= 1, "searchTimeMax: " + limit + " is less than 1 ms");
        return change(copy -> copy.searchMillisMax = millis);
    }

    StateMachineCheck<M> withClock(RealTime clock) {
        return change(copy -> copy.clock = clock);
    }

    private StateMachineCheck<M> change(Consumer<CheckSettings<M>> change) {
        CheckSettings<M> copy = settings.copy();
        change.accept(copy);
        return new StateMachineCheck<>(stateMachines, workload, copy);
    }

    /**
     * Runs the other {@code assert} methods of this class, except those for upgrades. If the machine does not override
     * {@link StateMachine#validate}, a malformed command that breaks {@code apply} causes only a warning. Such a
     * machine is correct if only trusted code submits commands.
     *
     * @throws AssertionError at the first failure
     */
    public void assertGood() {
        CheckSubject<M> subject = newSubject();
        checkDeterminism(subject);
        checkQueries(subject);
        if (subject.isOnDisk()) {
            checkRecovery(subject);
        } else {
            checkRestores(subject);
        }
        checkValidation(subject, false);
        if (subject.stores().hasSeenKeyedMachine()) {
            checkSplits(subject);
        }
        if (subject.stores().hasSeenTransactionalMachine()) {
            run(subject, "comparing checks", script -> new VerdictCheck(subject, script).requireIndependence());
        }
        checkClusters(subject);
    }

    /**
     * Gives several instances the same 500 commands, and compares their results, events, messages, digests, queries and
     * snapshots. The instances run at different times, and in at least three new JVMs. This finds a dependence on
     * clocks, randomness, static state or the iteration order of hash tables. The check takes at least one second.
     * Instances of a {@link DiskStateMachine} also commit after different commands.
     *
     * <p>The new JVMs differ in locale, charset, time zone, line separator, processor count and date. They also receive
     * variants of the commands with other letters, if {@link StateMachine#validate} accepts those.
     *
     * <p>Each new JVM must recreate the supplier that was passed to {@link #of}. If it is a lambda, its captured values
     * must be serializable, records, or objects that a constructor without parameters recreates. Otherwise the check
     * warns and uses only this JVM. To identify the lambda, the check may call other lambdas of the same class that
     * return a state machine. A supplier that is {@link java.io.Serializable} avoids those calls.
     *
     * @throws AssertionError if the instances differ, or if a method throws or returns null
     */
    public void assertDeterministic() {
        checkDeterminism(newSubject());
    }

    /**
     * Checks that {@code query} and {@code apply} agree on every read ({@link Workload#isRead}). A machine
     * without queries passes. If only some queries throw, the check warns.
     *
     * @throws AssertionError if the answers differ, if a query returns null, or if all queries throw
     */
    public void assertQueriesMatch() {
        checkQueries(newSubject());
    }

    /**
     * Restores snapshots into fresh and used instances, which must then behave like the original. This finds omitted
     * fields, a {@code restore} that keeps old state, and a snapshot that later commands modify. The same holds for
     * {@link StateMachine#prepareRestore}, which must also leave the current state unchanged. A machine without
     * snapshots passes.
     *
     * <p>For a {@link DiskStateMachine}, this reopens stores and checkpoints instead, like {@link #assertRecovers}. Its
     * optional {@code restore} is not tested.
     *
     * @throws AssertionError if a restored instance differs
     */
    public void assertRestorable() {
        checkRestores(newSubject());
    }

    /**
     * Checks that a {@link DiskStateMachine} survives crashes. A machine in memory passes.
     *
     * <p>The check copies the open store as a kill would leave it: after {@code apply}, during and after {@code
     * commit}, and after {@code flush}. Each copy must open with the state and the metadata of one commit, which must
     * not precede the last flush. The check also covers {@code close}, the reuse of an instance, and unusual metadata.
     * It takes checkpoints on a second thread, while a transaction is open and while commits continue.
     *
     * <p>A copy lacks the writes that the process buffers, but includes those in the operating system's cache. So the
     * check <b>cannot prove that {@code flush} calls fsync</b>. Within {@code commit}, it copies only while the machine
     * reads the metadata. It compares states through results, queries and digests. Without a digest, it warns.
     *
     * @throws AssertionError that names the mistake
     */
    public void assertRecovers() {
        checkRecovery(newSubject());
    }

    /**
     * Sends empty, shortened, altered and random commands. It also replaces numbers by 0, -1 and their limits, and
     * strings by empty ones and {@code null}. It gives strings an unpaired surrogate, NUL and 70,000 more letters.
     * {@link StateMachine#validate} must refuse each such command, or {@code apply} must return a result. That
     * also holds for later commands, which meet the stored value. The check warns if queries or snapshots fail on it.
     *
     * @throws AssertionError if a command would stop the nodes, or if {@code validate} reads or changes the state
     */
    public void assertSurvivesMalformedCommands() {
        checkValidation(newSubject(), true);
    }

    /**
     * Checks that a {@link io.paxos.KeyedStateMachine} can be split. {@link #assertGood} skips this for other machines.
     *
     * <p>No result may depend on a command of another hash slot. After {@code retain}, an instance must equal one that
     * has received only the commands of its range. A store's {@code fork} must hold exactly the last commit.
     *
     * @throws AssertionError that names the command, or if the machine has no keys
     */
    public void assertSplits() {
        checkSplits(newSubject());
    }

    /**
     * Checks the {@code check} of a {@link io.paxos.TransactionalStateMachine}. {@link #assertGood} skips this for
     * other machines. The method must be {@linkplain #assertDeterministic deterministic}, and must change nothing. With
     * keys, no verdict may depend on a command of another hash slot, or on the agreed time that such a command brings.
     *
     * @throws AssertionError that names the commands, or if the machine is not transactional
     */
    public void assertTransactional() {
        CheckSubject<M> subject = newSubject();
        checkDeterminism(subject);
        if (!subject.stores().hasSeenTransactionalMachine()) {
            throw subject.failure("the state machine has no check", "implement TransactionalStateMachine");
        }
        run(subject, "comparing checks", script -> new VerdictCheck(subject, script).requireIndependence());
    }

    /**
     * Simulates one cluster per seed, with crashes, partitions, lost messages, torn writes and drifting clocks. The
     * replicas must agree. The answers to commands and queries must be linearizable according to the workload's model.
     * A {@link DiskStateMachine} restarts from its checkpoints. Its real files meet no simulated faults.
     *
     * @throws AssertionError for the first seed that fails or stays undecided; the message explains how to replay it
     */
    public void assertGoodInClusters() {
        checkClusters(newSubject());
    }

    /**
     * Plays a rolling upgrade from the previous code, and its rollback. {@link #assertGood} does not include this.
     *
     * <p>While the {@linkplain io.paxos.model.Entry#agreedRelease agreed release} is the old one, both versions get the
     * old commands, and the new ones that need no later release. They must return the same results, events, messages,
     * keys, verdicts and answers. Each must continue correctly from the other's snapshots or stores. Then the agreed
     * release rises, and all commands follow. Nodes that have restored an old state must equal one that has applied the
     * whole log. The check uses the first five seeds at most.
     *
     * <p>If the old code ignores unknown JSON properties in commands, a result may gain properties with default values.
     * That causes only a warning.
     *
     * @param previous the check of the deployed code. It supplies the state machine, the commands and the digest
     * @throws AssertionError that names the broken rule and its remedy; see {@code docs/one-log/changing.md}
     */
    public void assertUpgradesFrom(StateMachineCheck<?> previous) {
        for (int i = 0; i < Math.min(settings.seedCount, UPGRADE_SEEDS_MAX); i++) {
            CheckSubject<M> subject = newSubject(settings.firstSeed + i);
            CheckSubject<?> old = previous.newSubject(subject.seed());
            previous.run(old, "running the previous code", _ -> {
                Recording recording = Recording.of(old, previous.workload);
                run(subject, "upgrading", script -> new UpgradeCheck(subject, script, recording, old).run(workload));
            });
        }
    }

    /**
     * Like {@link #assertUpgradesFrom(StateMachineCheck)}, with a file that the previous code has
     * {@linkplain #recordTo recorded}. It uses the first seed.
     *
     * <p>A file cannot run the old code, so two rules replace the rollback. The new code must write the recorded
     * snapshots again, unless you call {@link #withSnapshotBytesUnequal}. And a command needs the new release if it has
     * a type, a field or a constant that no recorded command has. The check recognizes those by their names, or by the
     * first byte of a binary command. So it misses a new field whose name another command already has.
     *
     * @throws AssertionError that names the broken rule and its remedy; see {@code docs/one-log/changing.md}
     * @throws java.io.UncheckedIOException if the file is missing or damaged, or is no recording
     */
    public void assertUpgradesFrom(Path recording) {
        Recording old = RecordingFile.read(recording);
        CheckSubject<M> subject = newSubject();
        run(subject, "upgrading", script -> new UpgradeCheck(subject, script, old, null).run(workload));
    }

    /**
     * Writes about 600 commands with their outputs, and three snapshots or stores, into a new text file. Commit it when
     * you deploy this release. Later releases pass it to {@link #assertUpgradesFrom(Path)}. The workload should
     * generate every kind of command.
     *
     * @throws java.io.UncheckedIOException if the file exists, because new code must not replace it by accident
     * @throws AssertionError if the state machine throws
     */
    public void recordTo(Path file) {
        CheckSubject<M> subject = newSubject();
        run(subject, "recording", _ -> RecordingFile.write(Recording.of(subject, workload), file));
    }

    private CheckSubject<M> newSubject() {
        return newSubject(settings.firstSeed);
    }

    private CheckSubject<M> newSubject(long seed) {
        return new CheckSubject<>(
                stateMachines,
                settings.digest,
                seed,
                settings.requiresEqualSnapshots,
                settings.warnings,
                new CheckProgress(settings.clock, settings.progress),
                new TemporaryStores(seed, null));
    }

    private void checkDeterminism(CheckSubject<M> subject) {
        run(subject, "comparing instances", script -> {
            BatchCheck.run(subject, script);
            DeterminismCheck inThisJvm = new DeterminismCheck(subject, script);
            inThisJvm.run();
            if (settings.usesOtherJvms) {
                new OtherJvmCheck(subject, script.commands(), inThisJvm).run();
            }
            inThisJvm.compareInAnotherSecond();
        });
    }

    private void checkQueries(CheckSubject<M> subject) {
        run(subject, "comparing query with apply", script -> new QueryCheck<>(subject, workload).run());
    }

    private void checkRestores(CheckSubject<M> subject) {
        run(subject, "restoring snapshots", script -> {
            if (subject.isOnDisk()) {
                ExpectedOutputs expected = new ExpectedOutputs(subject, script);
                new RecoveryCheck(subject, expected).reopen();
                new CheckpointCheck(subject, expected).run();
            } else {
                RestoreCheck.run(subject, workload);
            }
        });
    }

    private void checkRecovery(CheckSubject<M> subject) {
        run(subject, "reopening copies of the store", script -> {
            if (subject.isOnDisk()) {
                RecoveryCheck.run(subject, script);
            }
        });
    }

    private void checkValidation(CheckSubject<M> subject, boolean requiresValidate) {
        run(
                subject,
                "sending malformed commands",
                script -> new ValidationCheck(subject, script).run(requiresValidate));
    }

    private void checkSplits(CheckSubject<M> subject) {
        run(subject, "splitting the state", script -> SplitCheck.run(subject, script));
    }

    private void checkClusters(CheckSubject<M> subject) {
        new ClusterCheck(subject, workload, settings).run(settings.firstSeed, settings.seedCount);
    }

    private void run(CheckSubject<?> subject, String activity, Consumer<CommandScript<?>> check) {
        subject.progress().begin(activity);
        TemporaryStores stores = subject.stores();
        try (stores) {
            CommandScript<?> script = CommandScript.draw(subject, workload);
            try {
                check.accept(script);
            } catch (AssertionError failure) {
                // A nondeterministic apply fails every check. Report the cause instead of the symptom.
                BatchCheck.run(subject, script);
                new DeterminismCheck(subject, script).compareResults();
                throw failure;
            }
        } catch (MachineCallException failure) {
            throw subject.failure(
                    String.valueOf(failure.getMessage()),
                    "replay: withSeeds(" + subject.seed() + "L, 1)",
                    failure.getCause());
        }
    }
}
