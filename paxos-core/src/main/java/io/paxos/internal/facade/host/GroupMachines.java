// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.DiskStateMachine;
import io.paxos.NodeAwareStateMachine;
import io.paxos.NodeStartException;
import io.paxos.StateMachine;
import io.paxos.internal.base.UserFailures;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.base.jvm.UsedMachines;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.node.MachineKeys;
import io.paxos.internal.host.relay.CheckExecutor;
import io.paxos.internal.host.relay.RelayMachine;
import io.paxos.internal.host.runtime.SharedThreads;
import java.lang.ref.Reference;
import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Creates the state machines of one group on one host. The relay asks the latest one for releases. If none is left, it
 * gets an instance that never applies a command. Thread-safe.
 */
public final class GroupMachines<M extends StateMachine> implements RelayMachine {
    private static final Logger LOG = Loggers.of("io.paxos.PaxosHost");

    private final HostConfiguration<M> configuration;
    private final int group;
    private final SharedThreads threads;
    private final TaskHealth tasks;
    private final CheckExecutor checks;

    /** Each start gets its own, so that a restart ends a hanging validation. */
    private volatile CheckExecutor replicaChecks;

    /** Negative until the first question. */
    private volatile int release = -1;

    private volatile boolean isFailureLogged;

    /** Never keeps the state of an ended replica in memory. Guarded by this object. */
    private Reference<@Nullable M> latest = new WeakReference<>(null);

    GroupMachines(HostConfiguration<M> configuration, int group, SharedThreads threads, TaskHealth tasks) {
        this.tasks = tasks;
        this.configuration = configuration;
        this.group = group;
        this.threads = threads;
        this.checks = newChecks();
        this.replicaChecks = checks;
    }

    /** A session sends its commands again after a timeout, so its checks can hold twice its limit. */
    private CheckExecutor newChecks() {
        return threads.newCheckExecutor(
                group, 2L * configuration.relaySettings().bytesMax());
    }

    /** @throws NodeStartException if the factory fails, or returns a used instance */
    synchronized M createForReplica() {
        try {
            M machine = create();
            String user = "group " + group + " in " + configuration.directory();
            UsedMachines.claim(machine, user, machine instanceof DiskStateMachine);
            latest = new WeakReference<>(machine);
            replicaChecks = newChecks();
            return machine;
        } catch (Throwable thrown) {
            throw new NodeStartException("its state machine cannot be created: " + thrown, thrown);
        }
    }

    private M create() {
        M machine = Objects.requireNonNull(
                UserFailures.call(
                        "the factory of the state machine",
                        () -> configuration.stateMachines().apply(group)),
                "the result is null");
        if (machine instanceof NodeAwareStateMachine) {
            throw new IllegalArgumentException(
                    machine.getClass().getSimpleName() + " runs only on one log; use a PaxosNode instead of a host");
        }
        return machine;
    }

    /** Returns an instance for the methods that any thread may call. */
    public M latest() {
        return tasks.call(MonitoredTask.ROUTING, this::findOrCreate);
    }

    public List<byte[]> keysOf(byte[] command) {
        return tasks.call(MonitoredTask.ROUTING, () -> MachineKeys.of(findOrCreate(), command));
    }

    public List<byte[]> keysOfQuery(byte[] query) {
        return tasks.call(MonitoredTask.ROUTING, () -> MachineKeys.ofQuery(findOrCreate(), query));
    }

    private synchronized M findOrCreate() {
        M machine = latest.get();
        if (machine == null) {
            machine = create();
            latest = new SoftReference<>(machine);
        }
        return machine;
    }

    /** Returns the executor for the validations of the latest replica. */
    CheckExecutor replicaChecks() {
        return replicaChecks;
    }

    @Override
    public CheckExecutor checks() {
        return checks;
    }

    @Override
    public int release() {
        try {
            if (release < 0) {
                release = Math.max(
                        0,
                        tasks.call(MonitoredTask.ROUTING, () -> findOrCreate().release()));
            }
            return release;
        } catch (Throwable thrown) {
            if (!isFailureLogged) {
                isFailureLogged = true;
                LOG.warn("{}: the state machine of group {} cannot be created", configuration.node(), group, thrown);
            }
            // The callers of the group get this message.
            throw new IllegalStateException(
                    "the state machine of group " + group + " cannot be created: "
                            + thrown.getClass().getName(),
                    thrown);
        }
    }

    @Override
    public int requiredRelease(byte[] command) {
        try {
            return tasks.call(MonitoredTask.VALIDATION, () -> findOrCreate().requiredRelease(command));
        } catch (Throwable undecodable) { // A malformed command can also cause an Error.
            return release;
        }
    }
}
