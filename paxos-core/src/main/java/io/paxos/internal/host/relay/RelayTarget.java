// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.host.courier.CourierSource;
import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.model.FoundingId;
import io.paxos.model.SessionId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One start of a replica, as it serves the relays of all hosts. Only {@link #validate} may block. Any thread may run
 * the callbacks.
 */
public interface RelayTarget extends CourierSource {

    /** Receives the one answer to a call. */
    interface Reply {

        void answer(byte[] answer);

        /** Reports that another replica, or a later attempt, may succeed. */
        void unavailable(String reason);
    }

    default AnswerLimit answerLimit() {
        return AnswerLimit.NONE;
    }

    FoundingId founding();

    /** Returns the release of the replica's state machine. */
    int release();

    long agreedTimeMillis();

    void attach(SessionId session, SessionReceiver receiver);

    void detach(SessionId session, SessionReceiver receiver);

    /** Returns the executor for {@link #validate}. */
    CheckExecutor checks();

    /** Returns why a command of the application must not enter the log, or null. */
    @Nullable
    Objection validate(byte[] command);

    /** Returns why a command that needs this release must not enter the log, or null. */
    @Nullable
    Objection objectionToRelease(int required);

    /** Reports that a command waits for this release. The agreed release then rises, if the members allow that. */
    default void demandRelease(int required) {}

    /** Returns whether the replica knows that a witness of its group is full. */
    boolean isWitnessFull();

    /** Returns false if the replica is overloaded or has stopped, and has accepted none of the commands. */
    boolean submit(List<Command> commands);

    /** Reports each new leader, until the result is run. */
    Runnable watchLeader(Runnable watcher);

    /** Begins a call that is safe to repeat, such as a query. Returns the action that cancels it. */
    Runnable call(byte[] request, long timeoutMillis, Reply reply);
}
