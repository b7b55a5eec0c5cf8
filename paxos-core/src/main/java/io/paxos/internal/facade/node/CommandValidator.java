// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.InvalidCommandException;
import io.paxos.StateMachine;
import io.paxos.internal.base.Causes;
import io.paxos.internal.base.IgnoredFieldException;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.base.health.CallTimer;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.facade.ReleaseQuery;
import io.paxos.internal.node.client.ClientRefusals;
import io.paxos.internal.node.driver.member.CommandLimit;
import io.paxos.internal.node.driver.member.MemberReleases;
import io.paxos.internal.node.driver.member.MembersView;
import io.paxos.internal.node.runtime.NodeRuntime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Calls {@link StateMachine#validate} for the commands of local callers and remote clients. Thread-safe. */
public record CommandValidator(StateMachine machine, MachineKeys keys, NodeRuntime runtime) {

    /**
     * Maximum length of the reason for a refusal. The reason is the text of an exception, which may quote the whole
     * command and would then be too long to send to a client.
     */
    private static final int REASON_CHARS_MAX = 200;

    /**
     * The result of a check. Without an objection, the command may enter the log.
     *
     * @param requiredRelease the release that the command needs, if that is the cause of the objection
     * @param cause what the state machine has thrown
     */
    public record Verdict(
            @Nullable Objection objection,
            int requiredRelease,
            @Nullable Throwable cause) {
        static final Verdict VALID = new Verdict(null, 0, null);

        /** Returns the exception for a local caller. Returns null if the command is valid, or can wait in the node. */
        @Nullable
        InvalidCommandException refusal() {
            if (objection == null || objection.isUndecided()) {
                return null;
            }
            return cause == null
                    ? new InvalidCommandException(objection.reason())
                    : new InvalidCommandException(objection.reason(), cause);
        }
    }

    /** Checks a command that its sender repeats while it is undecided. Raises the agreed release for it, if need be. */
    public Verdict admit(byte[] command) {
        Verdict verdict = check(command);
        demand(verdict.requiredRelease);
        return verdict;
    }

    /** Raises the agreed release, if a command that needs this one may do that. */
    public void demand(int required) {
        if (required > runtime.agreedRelease() && releases().risesFor(required)) {
            runtime.demandRelease(required);
        }
    }

    /** Answers a client that keeps its command until the agreed release has risen. See {@link ReleaseQuery}. */
    byte[] answerDemand(int required) {
        demand(required);
        Objection objection = objectionTo(required);
        return objection != null && objection.isUndecided()
                ? ReleaseQuery.undecided()
                : ReleaseQuery.answerOf(runtime.agreedRelease());
    }

    /** Checks a command, and changes nothing. */
    public Verdict check(byte[] command) {
        String oversize = describeOversize(command);
        return oversize == null
                ? checkContent(command)
                : new Verdict(new Objection(Objection.Cause.BLOCKED, oversize), 0, null);
    }

    /** Returns why the command is too large, or null. */
    @Nullable
    String describeOversize(byte[] command) {
        CommandLimit limit = runtime.commandLimit();
        return command.length <= limit.bytesMax()
                ? null
                : ClientRefusals.tooLarge(command.length, limit.bytesMax(), limit.setting())
                        .detail();
    }

    /** Like {@link #check}, for a command whose size is checked. */
    Verdict checkContent(byte[] command) {
        if (!keys.checksCommands() && releases().admits(runtime.clients().release())) {
            return Verdict.VALID; // No call can hang, so the command needs no reading of the clock.
        }
        CallTimer.Calls calls = runtime.tasks().begin(MonitoredTask.VALIDATION);
        try {
            machine.validate(command);
            keys.validate(command);
            return checkRelease(command);
        } catch (Throwable thrown) {
            // Catch Error too, because a malformed command can cause a StackOverflowError or an OutOfMemoryError.
            IgnoredFieldException ignored = Causes.find(thrown, IgnoredFieldException.class);
            Objection objection = ignored == null
                    ? Objection.invalid("the state machine refused the command: " + shorten(thrown.toString()))
                    : Objection.unknownField(shorten(String.valueOf(ignored.getMessage())));
            return new Verdict(objection, 0, thrown);
        } finally {
            calls.end();
        }
    }

    private static String shorten(String reason) {
        String start = reason.length() > REASON_CHARS_MAX ? reason.substring(0, REASON_CHARS_MAX) + "..." : reason;
        return PlainText.oneLine(start);
    }

    List<byte[]> keysOf(byte[] command) {
        return runtime.tasks().call(MonitoredTask.VALIDATION, () -> MachineKeys.of(machine, command));
    }

    private Verdict checkRelease(byte[] command) {
        MemberReleases releases = releases();
        int own = runtime.clients().release();
        if (releases.admits(own)) {
            return Verdict.VALID;
        }
        int required = Math.min(own, machine.requiredRelease(command));
        Objection objection = objectionTo(required);
        return objection == null ? Verdict.VALID : new Verdict(objection, required, null);
    }

    /** Returns why a command that needs this release must not enter the log now, or null. */
    public @Nullable Objection objectionTo(int required) {
        // The status can be older than a rise that the caller has already seen.
        return required > 1 && required <= runtime.agreedRelease()
                ? null
                : releases().objectionTo(required);
    }

    public MemberReleases releases() {
        MembersView members = runtime.status().cluster().members();
        return members == null ? MemberReleases.NONE : members.releases();
    }
}
