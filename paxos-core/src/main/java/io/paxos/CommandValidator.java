// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.driver.MembersView;
import io.paxos.health.CallTimer;
import io.paxos.health.MonitoredTask;
import io.paxos.model.NodeId;
import io.paxos.runtime.NodeRuntime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Calls {@link StateMachine#validate} for the commands of local callers and remote clients. Thread-safe. */
final class CommandValidator {

    /**
     * Maximum length of the reason for a refusal. The reason is the text of an exception, which may quote the whole
     * command and would then be too long to send to a client.
     */
    private static final int REASON_CHARS_MAX = 200;

    private final StateMachine machine;
    private final MachineKeys keys;
    private final NodeRuntime runtime;

    CommandValidator(StateMachine machine, MachineKeys keys, NodeRuntime runtime) {
        this.keys = keys;
        this.machine = machine;
        this.runtime = runtime;
    }

    /** Returns the refusal, or null if the state machine accepts the command. */
    @Nullable
    InvalidCommandException check(byte[] command) {
        return check(command, 0);
    }

    /** @param statedRelease the release that the command needs according to a later release of the state machine */
    @Nullable
    InvalidCommandException check(byte[] command, int statedRelease) {
        CallTimer.Calls calls = runtime.tasks().begin(MonitoredTask.VALIDATION);
        try {
            machine.validate(command);
            keys.validate(command);
            return statedRelease > runtime.clients().release() ? refusalAsOlder(statedRelease) : checkReleases(command);
        } catch (Throwable thrown) {
            // Catch Error too, because a malformed command can cause a StackOverflowError or an OutOfMemoryError.
            String reason = thrown.toString();
            if (reason.length() > REASON_CHARS_MAX) {
                reason = reason.substring(0, REASON_CHARS_MAX) + "...";
            }
            return new InvalidCommandException(
                    "the state machine refused the command: " + reason.replaceAll("\\p{Cc}", " "), thrown);
        } finally {
            calls.end();
        }
    }

    List<byte[]> keysOf(byte[] command) {
        return runtime.tasks().call(MonitoredTask.VALIDATION, () -> MachineKeys.of(machine, command));
    }

    private @Nullable InvalidCommandException checkReleases(byte[] command) {
        MembersView members = runtime.status().cluster().members();
        if (members == null || !members.releases().hasOlderMember()) {
            return null;
        }
        int required = machine.requiredRelease(command);
        List<NodeId> older = members.releases().membersBelow(required);
        return older.isEmpty() ? null : refusalFor(required, older.toString());
    }

    private InvalidCommandException refusalAsOlder(int required) {
        MembersView members = runtime.status().cluster().members();
        return refusalFor(
                required,
                members == null
                        ? "all members"
                        : members.releases().membersBelow(required).toString());
    }

    private static InvalidCommandException refusalFor(int required, String older) {
        return new InvalidCommandException(
                "the command needs release " + required + " of the state machine; first upgrade " + older);
    }
}
