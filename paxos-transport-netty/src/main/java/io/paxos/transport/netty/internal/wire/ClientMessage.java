// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.ReadLevel;
import io.paxos.ReadRefusal;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.model.EpochList;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.ClientRight;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The messages between a remote client and a node's endpoint. The client begins with a hello. After the welcome, both
 * ends may send at any time. {@code docs/reference/client-protocol.md} specifies the protocol.
 *
 * <p>A client numbers its commands within a <em>session</em>, so that the cluster can detect duplicates. A command's
 * number is its <em>sequence</em>. A <em>slot</em> is a log index.
 */
public sealed interface ClientMessage {

    /**
     * The client's first message.
     *
     * @param versionMin the oldest protocol version that the client supports
     * @param versionMax the newest one
     * @param frameBytesMax the longest frame that the client accepts
     * @param cluster the expected cluster, or empty for any
     * @param name the client's name for the node's log, in printable ASCII
     */
    record Hello(int versionMin, int versionMax, int frameBytesMax, String cluster, String name)
            implements ClientMessage {}

    /**
     * The node accepts the client, and announces the limits of the connection.
     *
     * @param version the protocol version of the connection
     * @param cluster the node's cluster
     * @param node the node's id
     * @param frameBytesMax the longest frame that the node accepts
     * @param commandsMax maximum number of commands in flight
     * @param bytesMax maximum sum of their payload bytes
     * @param readsMax maximum number of reads in flight
     * @param commandBytesMax maximum payload of one command
     * @param agreedTimeMillis the log's replicated clock at the node's last applied slot
     * @param leader the leader that the node knows
     */
    record Welcome(
            int version,
            String cluster,
            NodeId node,
            int frameBytesMax,
            int commandsMax,
            int bytesMax,
            int readsMax,
            int commandBytesMax,
            long agreedTimeMillis,
            LeaderHint leader)
            implements ClientMessage {}

    /**
     * The node refuses to serve the client, and then closes the connection.
     *
     * @param text a human-readable explanation, in printable ASCII
     */
    record Refusal(Reason reason, String text) implements ClientMessage {}

    /**
     * Subscribes this connection to the results of a session. The subscription is called an attachment.
     *
     * @param boot how often the session's owner has started; always 1, because a restarted client uses a new session
     */
    record Attach(SessionId session, long boot) implements ClientMessage {}

    /**
     * Confirms an attachment. The stored {@link Results} of the session precede it.
     *
     * @param due the next sequence that this node expects; 1 if the session is not open there
     * @param agreedTimeMillis the log's replicated clock at the node's last applied slot
     */
    record Attached(SessionId session, long due, long agreedTimeMillis) implements ClientMessage {}

    /** Ends an attachment. There is no answer. */
    record Detach(SessionId session) implements ClientMessage {}

    /** Commands of attached sessions, ordered by sequence within each session. */
    record Submit(List<Command> commands) implements ClientMessage {}

    /** Results of an attached session, in log order. */
    record Results(SessionId session, List<SessionResult> results) implements ClientMessage {}

    /**
     * Commands were not applied, because the earlier sequence {@code due} is missing. The client resends from there.
     */
    record Gap(SessionId session, long due) implements ClientMessage {}

    /**
     * No leader accepted this attempt to submit the commands from sequence {@code first} on. The client may resend them
     * to any node.
     */
    record Refused(SessionId session, long first, SessionReceiver.Refusal why) implements ClientMessage {}

    /** The node has ended the attachment. */
    record Ended(SessionId session, String text) implements ClientMessage {}

    /**
     * The state machine rejects a command as invalid. The node drops this sequence and all later ones until the client
     * attaches again. Requires protocol version 2.
     *
     * @param neverForwarded true if, during this attachment, the endpoint has submitted neither this command nor a
     *     later one to the log
     */
    record Rejected(SessionId session, long sequence, boolean neverForwarded, String text) implements ClientMessage {}

    /** Reads; each is answered once, in any order. */
    record Reads(List<ReadRequest> reads) implements ClientMessage {}

    /**
     * Starts a watch. The node sends the current answer to the query, and then each different one. A failure ends the
     * watch. Requires protocol version 3.
     *
     * @param id chosen by the client; unique among its open reads and watches on this connection
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Subscribe(long id, byte[] query) implements ClientMessage {

        /** Maximum number of watches on one connection. */
        public static final int WATCHES_MAX = 1_024;
    }

    /** Ends a watch. There is no answer. Requires protocol version 3. */
    record Unsubscribe(long id) implements ClientMessage {}

    /**
     * Precedes the {@link Welcome} of a node that belongs to a cluster. Requires protocol version 4.
     *
     * @param founding distinguishes clusters of the same name
     */
    record Founded(FoundingId founding) implements ClientMessage {}

    /**
     * Requests a page of the log. Requires protocol version 4.
     *
     * @param id chosen by the client, and repeated in the {@link Page}
     * @param waitMillis the maximum wait for an entry. The node may send an empty page earlier
     */
    record Fetch(long id, Position from, int waitMillis) implements ClientMessage {

        /** Maximum number of open fetches on one connection. Locates and holds together have the same limit. */
        public static final int OPEN_MAX = 16;
    }

    /** Requests the first readable position of the log, or its end. Requires protocol version 4. */
    record Locate(long id, boolean isEnd) implements ClientMessage {}

    /**
     * Sets, moves or releases a hold on the log. Requires protocol version 4.
     *
     * @param from null to release the hold
     * @param log the log that the position belongs to, or none for any log
     */
    record Hold(long id, HoldName name, @Nullable Position from, FoundingId log) implements ClientMessage {}

    /**
     * Answers a {@link Fetch}, {@link Locate} or {@link Hold}.
     *
     * @param next the position of the next fetch, or the located one. With {@link LogStatus#TRIMMED}, it is the first
     *     readable position. Otherwise it is {@link Position#FIRST}
     * @param appliedSlot the node's last applied slot; 0 unless a fetch is answered
     * @param text the explanation of a failure
     * @param log the id of the node's log. It may be none if the node has refused the request
     * @param otherMembers the members except this node; empty unless a hold is answered or a position is trimmed
     */
    record Page(
            long id,
            LogStatus status,
            Position next,
            long appliedSlot,
            String text,
            List<Entry> entries,
            FoundingId log,
            List<NodeId> otherMembers)
            implements ClientMessage {

        /** Maximum length of a frame with one entry. Such a frame may exceed the client's limit. */
        public static final int FRAME_BYTES_MAX = (65 << 20) + Entry.EVENT_BYTES_MAX;

        public Page(long id, LogStatus status, Position next, long appliedSlot, String text, List<Entry> entries) {
            this(id, status, next, appliedSlot, text, entries, FoundingId.NONE, List.of());
        }

        public Page withLog(FoundingId newLog) {
            return new Page(id, status, next, appliedSlot, text, entries, newLog, otherMembers);
        }

        public Page withOtherMembers(List<NodeId> members) {
            return new Page(id, status, next, appliedSlot, text, entries, log, members);
        }

        /** Returns a successful answer without entries. */
        public static Page at(long id, Position position) {
            return new Page(id, LogStatus.ANSWERED, position, 0, "", List.of());
        }

        public static Page failed(long id, LogStatus status, String text) {
            return new Page(id, status, Position.FIRST, 0, text, List.of());
        }

        public static Page disabled(long id, NodeId node) {
            return failed(
                    id, LogStatus.DISABLED, node + " does not serve its log; call logReads(true) on its endpoint");
        }
    }

    /**
     * Precedes the {@link Hello} of a client that logs in. Requires protocol version 4.
     *
     * @param password in UTF-8
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Login(String user, byte[] password) implements ClientMessage {

        public static final int PASSWORD_BYTES_MAX = 4_000;

        private static final Pattern USER = Pattern.compile("[!-~]{1,64}");

        public Login {
            checkArgument(
                    USER.matcher(user).matches(),
                    "login: the user needs 1 to 64 printable ASCII characters without a space");
            checkArgument(
                    password.length <= PASSWORD_BYTES_MAX,
                    "login: the password is longer than " + PASSWORD_BYTES_MAX + " bytes");
        }

        @Override
        public String toString() {
            return "Login[hidden]";
        }
    }

    /** Precedes the {@link Welcome} of an endpoint that checks logins. Requires protocol version 4. */
    record LoggedIn(ClientRight right) implements ClientMessage {

        /** Explains why a user may not make a request. */
        public static String denial(String user, ClientRight right, String request, ClientRight needed) {
            return "user '" + user + "' has the right " + right + ", " + request + " needs " + needed;
        }
    }

    /**
     * Assigns the later messages in this direction to a group. A host sends number 0 before its {@link Welcome}. This
     * and the five following messages require protocol version 4.
     */
    record Group(int number) implements ClientMessage {}

    /**
     * Requests the {@link Routes}.
     *
     * @param knownRevision the revision that the client has, or 0
     * @param confirmation 0, or an id for a linearizable answer
     */
    record RoutesWanted(long knownRevision, long confirmation) implements ClientMessage {}

    /**
     * The hosts and groups of a cluster. Both lists are empty unless the host knows more than the client.
     *
     * @param slot a slot of the placement's log that includes the revision, or 0 if the epochs are unknown
     * @param epochs those of the placement's log. They require protocol version 6
     */
    record Routes(
            long revision,
            long confirmation,
            List<HostRoute> hosts,
            List<GroupRoute> groups,
            long slot,
            EpochList epochs)
            implements ClientMessage {
        /** Creates routes without epochs. */
        public Routes(long revision, long confirmation, List<HostRoute> hosts, List<GroupRoute> groups) {
            this(revision, confirmation, hosts, groups, 0, EpochList.UNKNOWN);
        }

        public Routes withEpochs(long appliedSlot, EpochList ofPlacement) {
            return new Routes(revision, confirmation, hosts, groups, appliedSlot, ofPlacement);
        }
    }

    /** Asks the host to serve the current group on this connection, if its replica has this log. */
    record Join(FoundingId founding) implements ClientMessage {}

    /** Accepts a {@link Join}. The limits replace those of the {@link Welcome} for the group. */
    record Joined(FoundingId founding, int readsMax, int commandBytesMax, NodeId leader) implements ClientMessage {}

    /** Refuses or ends a {@link Join}. The host drops the group's requests until it accepts another one. */
    record NotHosted(FoundingId founding) implements ClientMessage {}

    /**
     * Requests the outcome of a transaction that the current group coordinates. It is answered like a read. Requires
     * protocol version 5.
     *
     * @param id chosen by the client; unique among its open reads on this connection
     * @param transaction the position of the submission
     */
    record Await(long id, Position transaction, int timeoutMillis) implements ClientMessage {}

    /**
     * The highest commit time that the sender knows. It precedes the messages that may depend on that time, in both
     * directions, and concerns the whole connection. Requires protocol version 5.
     */
    record Time(long micros) implements ClientMessage {

        public Time {
            if (micros < 1 || micros > CommitTimes.MICROS_MAX) {
                throw new IllegalArgumentException("time: " + micros + " is no commit time");
            }
        }
    }

    /** The epochs of a log. They cover the slots of all results and answers up to the next such message. */
    record Epochs(FoundingId log, EpochList epochs) implements ClientMessage {}

    /** Answers to reads, watches and {@link Await}s. */
    record Answers(List<ReadAnswer> answers) implements ClientMessage {}

    /** The node's leader has changed. */
    record Leader(LeaderHint leader) implements ClientMessage {}

    /** Checks that the node is alive. */
    record Ping(long nonce) implements ClientMessage {}

    /** Answers the ping with the same nonce. An overloaded node sends nonce 0 without a ping. */
    record Pong(long nonce, long agreedTimeMillis) implements ClientMessage {}

    /**
     * The leader that a node knows, with its address for clients.
     *
     * @param node {@link NodeId#NONE} if no leader is known
     * @param host empty if the leader's client address is unknown
     * @param port 0 if the host is empty
     */
    record LeaderHint(NodeId node, String host, int port) {
        public static final LeaderHint NONE = new LeaderHint(NodeId.NONE, "", 0);
    }

    /**
     * A query for the state machine.
     *
     * @param id chosen by the client; unique among its open reads on this connection
     * @param timeoutMillis how long the client waits for the answer
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record ReadRequest(long id, ReadLevel level, int timeoutMillis, byte[] query) {}

    /**
     * The answer to a read.
     *
     * @param slot the last applied slot of the state that was read; 0 if the read failed
     * @param ageMillis the estimated age of that state; -1 if it is unknown
     * @param bytes the state machine's answer, or an explanation in ASCII if the read failed
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record ReadAnswer(long id, ReadStatus status, long slot, long ageMillis, byte[] bytes) {}

    /** An enum constant with a wire code, which never changes. */
    interface Coded {
        int code();
    }

    /** Why a node refuses a client. */
    enum Reason implements Coded {
        /** The client expects another cluster. Its address list is wrong, or an address was reused. */
        OTHER_CLUSTER(1),
        /** There is no common protocol version. */
        VERSION(2),
        /** The endpoint has reached its connection limit. */
        TOO_MANY_CONNECTIONS(3),
        /** The endpoint is closing. */
        CLOSING(4),
        /** The client violated the protocol. */
        MISBEHAVED(5),
        /** The node is no longer a member. A {@link Leader} precedes the refusal. Requires protocol version 3. */
        REMOVED(6),
        /** The node does not accept the client's login, or needs one, or needs TLS. Requires protocol version 4. */
        LOGIN(7);

        private final int code;

        Reason(int code) {
            this.code = code;
        }

        @Override
        public int code() {
            return code;
        }
    }

    /** The outcome of a request about the log. Codes 1 to 6 are those of {@link ReadStatus}. */
    enum LogStatus implements Coded {
        ANSWERED(1),
        NO_LEADER(2),
        TIMED_OUT(3),
        OVERLOADED(4),
        CLOSED(5),
        FAILED(6),
        TRIMMED(9),
        /** The endpoint does not serve the log. */
        DISABLED(10),
        /** The position lies beyond the end of the log. */
        BEYOND_END(11);

        private final int code;

        LogStatus(int code) {
            this.code = code;
        }

        @Override
        public int code() {
            return code;
        }
    }

    /** The outcome of a read: answered, or one of the reasons in {@link ReadRefusal}. */
    enum ReadStatus implements Coded {
        ANSWERED(1, null),
        NO_LEADER(2, ReadRefusal.NO_LEADER),
        TIMED_OUT(3, ReadRefusal.TIMED_OUT),
        OVERLOADED(4, ReadRefusal.OVERLOADED),
        CLOSED(5, ReadRefusal.CLOSED),
        FAILED(6, ReadRefusal.FAILED),
        THREW(7, ReadRefusal.THREW),
        TOO_LARGE(8, ReadRefusal.TOO_LARGE),
        KEY_PAUSED(12, ReadRefusal.KEY_PAUSED),
        KEY_MOVED(13, ReadRefusal.KEY_MOVED),
        TIME_PASSED(14, ReadRefusal.TIME_PASSED),
        LOCKED_AT_TIME(15, ReadRefusal.LOCKED_AT_TIME),
        NO_COMMIT_TIME(16, ReadRefusal.NO_COMMIT_TIME);

        private final int code;
        private final @Nullable ReadRefusal refusal;

        ReadStatus(int code, @Nullable ReadRefusal refusal) {
            this.code = code;
            this.refusal = refusal;
        }

        @Override
        public int code() {
            return code;
        }

        /** Returns whether a split is the cause. Such a status requires protocol version 5. */
        public boolean isOfSplit() {
            return this == KEY_PAUSED || this == KEY_MOVED;
        }

        /** Returns whether the time of the read is the cause. No other replica would answer it either. */
        public boolean isOfTime() {
            return this == TIME_PASSED || this == LOCKED_AT_TIME || this == NO_COMMIT_TIME;
        }

        /** Returns why the read failed, or null if it was answered. */
        @Nullable
        public ReadRefusal refusal() {
            return refusal;
        }

        public static ReadStatus of(ReadRefusal refusal) {
            for (ReadStatus status : values()) {
                if (status.refusal == refusal) {
                    return status;
                }
            }
            throw new IllegalStateException("there is no wire code for " + refusal);
        }
    }
}
