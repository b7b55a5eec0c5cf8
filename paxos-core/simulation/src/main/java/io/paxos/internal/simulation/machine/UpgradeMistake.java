// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import org.jspecify.annotations.Nullable;

/** The rules of an upgrade that a state machine can break, each with its remedy. */
enum UpgradeMistake {
    WRONG_NUMBER(
            "a release has the wrong number",
            "raise release() with each change. Declare it for the new commands, and only for those"),
    UNREADABLE_COMMAND(
            "the new code cannot apply an old command",
            "a restart applies old commands again, so keep their types and names, and keep new fields optional."
                    + " Refuse unwanted values in validate or check, not in the codec"),
    NEW_EFFECT(
            "an old command has a new effect",
            "keep its effect, result, events and keys, and the names of its fields. Switch to new behavior only when"
                    + " Entry.agreedRelease() has reached the new release. If only a digest differs, the state may"
                    + " have a new field: let its codec omit that field while it is null"),
    UNDECLARED_COMMAND(
            "a new command or field is not declared",
            "raise release(), and return it for this command from Codecs.withReleases, releaseFor or requiredRelease."
                    + " A ValueMachine has withRelease. Let the codec omit a new field that has its default value."
                    + " Keep the names of old fields, because old nodes know no alias"),
    UNREADABLE_STATE(
            "the new code cannot read old data",
            "read the old format and the old names too, and never change a script that has run. A new field must get"
                    + " the value that it has after a replay of the old commands, so change it only"
                    + " once Entry.agreedRelease() has reached the new release"),
    EARLY_FORMAT(
            "the new code writes a new format too early",
            "old nodes and a rollback need the old format. Write it until the agreed release has risen, in"
                    + " snapshot(int) or with withSnapshotsBefore, and omit new fields until then"),
    LOST_STATE(
            "the new code cannot read its own snapshot",
            "restore must read both formats. Change new state only when the agreed release has risen, and save it"),
    STALE_STATE("restore keeps new state when it reads the old format", "reset every field that the old format lacks"),
    FAILS_AFTER_RISE(
            "the new code fails when the agreed release has risen",
            "the migration and all commands must work with the state that old commands have left");

    private final String finding;
    private final String advice;

    UpgradeMistake(String finding, String advice) {
        this.finding = finding;
        this.advice = advice + "; see docs/one-log/changing.md";
    }

    AssertionError failure(CheckSubject<?> subject, String evidence, @Nullable Throwable cause) {
        return subject.failure(finding + ": " + evidence, advice, cause);
    }

    void warn(CheckSubject<?> subject, String evidence) {
        subject.warn("possibly " + finding + ": " + evidence, advice);
    }
}
