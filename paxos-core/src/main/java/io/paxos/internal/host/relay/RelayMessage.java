// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.ClientSession;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.FoundingId;
import io.paxos.model.SessionId;
import java.util.List;

/**
 * The messages in the stream between a calling host and a serving host. They arrive in order, or the stream ends. The
 * caller numbers each <em>link</em> of a session to a replica, and each attempt of a call.
 */
@SuppressWarnings("ArrayRecordComponent") // Messages are not compared.
sealed interface RelayMessage {

    /** Returns the number of the link or the attempt. */
    long id();

    // ---- from the caller ----

    /** Links a session to the replica of this log. The answer is {@link Joined} or {@link Ended}. */
    record Join(long id, int group, FoundingId founding) implements RelayMessage {}

    /** Subscribes to the session's results, and ends the link's earlier subscription. */
    record Attach(long id, SessionId session) implements RelayMessage {}

    /** Has a required release for each command if the caller has a later release than the replica, and else none. */
    record Submit(long id, List<Command> commands, List<Integer> requiredReleases) implements RelayMessage {
        public Submit {
            if (!requiredReleases.isEmpty() && requiredReleases.size() != commands.size()) {
                throw new IllegalArgumentException(
                        requiredReleases.size() + " releases do not match " + commands.size() + " commands");
            }
        }

        int requiredRelease(int index) {
            return requiredReleases.isEmpty() ? 0 : requiredReleases.get(index);
        }
    }

    /** The answer is {@link Answer} or {@link Ended}. */
    record Call(long id, int group, FoundingId founding, long timeoutMillis, byte[] request) implements RelayMessage {}

    /** Ends a link or an attempt. */
    record Leave(long id) implements RelayMessage {}

    // ---- from the server ----

    record Joined(long id, int commandBytesMax, int release) implements RelayMessage {}

    record Attached(long id, SessionId session, long nextSequence, long agreedTimeMillis) implements RelayMessage {}

    record Results(long id, SessionId session, List<SessionResult> results) implements RelayMessage {}

    record Gap(long id, SessionId session, long nextSequence) implements RelayMessage {}

    record Refused(long id, SessionId session, long firstSequence, boolean hasLeader) implements RelayMessage {}

    /** See {@link ClientSession#onRejected}. */
    record Rejected(long id, SessionId session, long sequence, boolean neverForwarded, String reason)
            implements RelayMessage {}

    record LeaderChanged(long id) implements RelayMessage {}

    record Answer(long id, byte[] answer) implements RelayMessage {}

    /** The replica cannot serve this link or attempt. */
    record Ended(long id, String reason) implements RelayMessage {}
}
