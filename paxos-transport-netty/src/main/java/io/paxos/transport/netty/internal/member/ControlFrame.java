// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.transport.DirectoryAge;
import io.paxos.transport.CopyRefusal;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A message about the connection itself. The connecting end sends a {@link Hello}, and receives a {@link Welcome} or a
 * {@link Refusal}. After a welcome, that end sends protocol frames, {@link Probe}s, {@link Ping}s and {@link TooLarge}
 * notices. It receives {@link Receipt}s and {@link Pong}s.
 */
public sealed interface ControlFrame {

    /** The first message of the connecting end. */
    record Hello(HandshakeInfo greeting) implements ControlFrame {}

    /**
     * The answer to a hello that was accepted.
     *
     * @param seen the latest age that the sender has seen of the receiver's directory, or null
     */
    record Welcome(HandshakeInfo greeting, @Nullable DirectoryAge seen) implements ControlFrame {
        public Welcome(HandshakeInfo greeting) {
            this(greeting, null);
        }
    }

    /**
     * The answer to a hello that was refused. The connection closes after it.
     *
     * @param reason the machine-readable cause
     * @param text printable ASCII for the log of the other end
     */
    record Refusal(Reason reason, String text) implements ControlFrame {

        /** Returns whether this is the normal answer to a node that waits to be added. */
        boolean isExpectedBy(Announcement sender) {
            return reason == Reason.UNKNOWN_NODE && sender.status() == Announcement.SenderStatus.JOINING;
        }
    }

    /** Confirms that bytes arrived since the last receipt. A sender that receives no receipts reconnects. */
    record Receipt() implements ControlFrame {}

    /**
     * Requests a receipt on an idle connection.
     *
     * @param age announces the age of the sender's directory, or null
     */
    record Probe(@Nullable DirectoryAge age) implements ControlFrame {
        public Probe() {
            this(null);
        }
    }

    /** Requests an immediate {@link Pong}, to measure the round trip. */
    record Ping() implements ControlFrame {}

    /** Reports that the sender has dropped a frame of this size, because it exceeds the connection's limit. */
    record TooLarge(int bytes) implements ControlFrame {

        public TooLarge {
            AllowedRange.require("dropped frame", bytes, 1, Integer.MAX_VALUE);
        }
    }

    /**
     * The answer to a {@link Ping}.
     *
     * @param stalledMillis by how much a {@linkplain LoopStalls stall} of the sender can have delayed this pong
     */
    record Pong(int stalledMillis) implements ControlFrame {
        public Pong {
            AllowedRange.require("stall", stalledMillis, 0, Integer.MAX_VALUE);
        }
    }

    /** Why a hello was refused. The codes are part of the format. */
    enum Reason {
        /** A reason that this version does not know. */
        UNKNOWN(0),
        /** The cluster ids differ. */
        OTHER_CLUSTER(1),
        /** The hello is for another node. The sender's peer list is wrong, or the address was reused. */
        WRONG_NODE(2),
        /** The sender is not among the peers, or claims the receiver's node id. */
        UNKNOWN_NODE(3),
        /**
         * The receiver has seen this member with a higher boot number (count of starts). The sender therefore runs on
         * an older copy of its data directory.
         */
        OLD_BOOT(4),
        /** Another process has used this member's boot number. The directory was copied or restored. */
        SAME_BOOT_TWICE(5),
        /** A process with the same node id, but a separately formatted data directory, is still connected. */
        OTHER_INCARNATION(6),
        /** The two ends have no frame version in common. */
        WIRE_VERSION(7),
        /** The two ends serve different consensus groups. See {@link HandshakeInfo#group}. */
        OTHER_GROUP(8),
        /** The certificate is not valid for the claimed node. The text gives no details. */
        NOT_AUTHENTICATED(9),
        /** The clusters have the same name, but were created separately. */
        OTHER_FOUNDING(10),
        /** The receiver's directory is new, and it has not reached the sender's cluster at its own list of peers. */
        NOT_CONFIRMED(11);

        private final int code;

        Reason(int code) {
            this.code = code;
        }

        int code() {
            return code;
        }

        /** Returns the evidence that the refused process runs on a copied data directory, or null for other reasons. */
        CopyRefusal.@Nullable Why copyEvidence() {
            if (this == OLD_BOOT) {
                return CopyRefusal.Why.NEWER_BOOT;
            }
            return this == SAME_BOOT_TWICE ? CopyRefusal.Why.SAME_BOOT : null;
        }

        public static Reason ofCode(int code) {
            return Stream.of(values())
                    .filter(reason -> reason.code == code)
                    .findFirst()
                    .orElse(UNKNOWN);
        }
    }
}
