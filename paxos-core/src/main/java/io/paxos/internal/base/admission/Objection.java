// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.admission;

/** Why a command must not enter the log now. */
public record Objection(Cause cause, String reason) {

    /** Decides what happens to the command. */
    public enum Cause {
        /** No later attempt can succeed. A message is returned to its sender. */
        INVALID,

        /** An upgrade or a repair must come first. A caller gets the refusal, and a message waits. */
        BLOCKED,

        /**
         * The state machine would ignore a field. A caller gets the refusal, also for any part of a transaction. A
         * message waits for an upgrade, because its sender has committed, and a refusal could lose it.
         */
        UNKNOWN_FIELD,

        /** A member will soon report its release. The command waits, or is sent again. */
        UNDECIDED
    }

    public static Objection invalid(String reason) {
        return new Objection(Cause.INVALID, reason);
    }

    /** Returns the objection to a command with an unknown field, which the detail names. */
    public static Objection unknownField(String detail) {
        String rest = detail + "; upgrade the nodes, or omit the field";
        return new Objection(Cause.UNKNOWN_FIELD, RefusalTexts.textOf(RefusalCause.UNKNOWN_FIELD, rest));
    }

    /** Returns the objection to a command for which these members may be too old. */
    public static Objection needsRelease(int release, String members) {
        return lacksRelease(release, "first upgrade " + members);
    }

    /** Returns the objection to a command whose release the cluster lacks. */
    public static Objection lacksRelease(int release, String remedy) {
        return new Objection(Cause.BLOCKED, RefusalTexts.missingRelease(release, remedy));
    }

    /**
     * Returns the release that a member is taken to have before its first report. That is the lowest one from which an
     * upgrade can start. Applications declare release 1 for their ordinary commands, and those must not wait.
     */
    public static int assumedRelease(int own) {
        return own > 1 ? 1 : 0;
    }

    /** Returns the reason for an operator who has tried to confirm a release, and has sent no command. */
    public String reasonForConfirmation() {
        return RefusalTexts.forConfirmation(reason);
    }

    public boolean isInvalid() {
        return cause == Cause.INVALID;
    }

    /** Returns whether a part with this objection ends its transaction, instead of waiting. */
    public boolean refusesPart() {
        return cause == Cause.INVALID || cause == Cause.UNKNOWN_FIELD;
    }

    public boolean isUndecided() {
        return cause == Cause.UNDECIDED;
    }
}
