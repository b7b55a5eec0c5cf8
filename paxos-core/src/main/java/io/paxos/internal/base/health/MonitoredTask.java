// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.health;

import java.util.Locale;

/**
 * The background tasks and calls of the application that can fail or hang while the node continues. Each one reports
 * to a {@link TaskHealth}. {@code StallDetector} watches the core and the apply thread, whose failures stop the node.
 */
public enum MonitoredTask {
    SNAPSHOT("a snapshot", Ends.AT_SUCCESS, 30, "the log grows until one succeeds"),
    CHECKPOINT("a snapshot of the store", Ends.AT_SUCCESS, 30, "backups and new members need one"),
    CAPTURE_RELEASE("releaseCapture() of a snapshot", Ends.AT_SUCCESS, 30, "its resources may leak"),
    DIGEST("digest()", Ends.AT_SUCCESS, 10, "the state is not compared with other members"),
    COMPARISON("encoding the state for a comparison", Ends.AT_SUCCESS, 30, "a difference may stay unseen"),
    APPLY("apply()", Ends.AT_SUCCESS, 30, "the node votes, but serves nothing"),
    TRANSFER_IN("the transfer of a snapshot to this node", Ends.SOON, 30, "it begins again"),
    TRANSFER_OUT("the transfer of a snapshot to another member", Ends.SOON, 30, "that member cannot catch up"),
    FILE_READ("a read of the node's files", Ends.SOON, 30, "check the disk, and ulimit -n"),
    EVENTS("a read of events", Ends.SOON, 30, "readers need another member"),
    ADDRESSES("storing the members' addresses", Ends.AT_SUCCESS, 30, "a restart may not find the members"),
    AGES("storing the file age", Ends.AT_SUCCESS, 30, "an old copy of a directory may get a vote"),
    JOINS("storing the file joins", Ends.AT_SUCCESS, 30, "an abandoned learner may stay after a restart"),
    LOG_TIMES("storing the file log-times", Ends.AT_SUCCESS, 30, "a restore to a time may stop too early"),
    PERMIT("checking or deleting the file found", Ends.AT_SUCCESS, 30, "check the rights of the directory"),
    VALIDATION("validate(), keys() or requiredRelease()", Ends.SOON, 10, "commands may wait for it"),
    LISTENER("the NodeListener", Ends.SOON, 30, "it may miss events"),
    OBSERVER("a timing observer", Ends.AT_SUCCESS, 10, "its metrics are outdated until it is added again"),
    ENDPOINT("the guard of a client endpoint", Ends.SOON, 30, "clients cannot log in"),
    CONSUMER("a LogConsumer", Ends.AT_SUCCESS, 30, "its store gets no entries"),
    STATE_MACHINE("the state machine's own work", Ends.SOON, 30, "see its reasons"),
    LEADER_TASK("stopping a leader task", Ends.SOON, 30, "it may still be running"),
    STATE_SIZE("the function of stateBytesMax", Ends.AT_SUCCESS, 10, "moves ignore the size of this state"),
    ROUTING("the state machine's factory, keys() or release()", Ends.SOON, 10, "relayed commands may wait for it"),
    HOST_LOG("a write of the host log", Ends.SOON, 30, "check the disk"),
    AGENT("a step of the host's agent", Ends.SOON, 30, "replicas neither start nor move"),
    AGENT_WORK("a start, copy or deletion of a replica", Ends.SOON, 300, "check the disk and the state machine");

    /** When a failure leaves the health. */
    enum Ends {
        /** The failure has an effect until the task succeeds. */
        AT_SUCCESS,
        /** The task may never be needed again. So a failure also ends if it does not recur within a minute. */
        SOON
    }

    final String subject;
    final Ends ends;

    /** A call that makes no progress for this long hangs. */
    final int hangSeconds;

    final String consequence;

    MonitoredTask(String subject, Ends ends, int hangSeconds, String consequence) {
        this.subject = subject;
        this.ends = ends;
        this.hangSeconds = hangSeconds;
        this.consequence = consequence;
    }

    /** {@link #APPLY} reports only the wait at a failed command. */
    ProblemCode code() {
        return this == APPLY ? ProblemCode.COMMAND_FAILED : ProblemCode.TASK;
    }

    /** Returns the value of the metric's tag {@code task}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
