// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.transport.netty.internal.connect.Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The part of a handshake message that lets other nodes find and admit its sender after a membership change.
 *
 * @param status the sender's relation to the cluster, according to the sender's log
 * @param address where the sender accepts connections, or null. A wildcard host means the connection's source address
 * @param affiliation tells the sender's cluster from others of its name
 */
public record Announcement(SenderStatus status, @Nullable Address address, Affiliation affiliation) {

    /** Represents a handshake message without an announcement, such as one from an older release. */
    static final Announcement NONE = new Announcement(SenderStatus.UNSTATED, null);

    public Announcement(SenderStatus status, @Nullable Address address) {
        this(status, address, Affiliation.NONE);
    }

    /** The sender's relation to the cluster. The codes are part of the wire format. */
    public enum SenderStatus {
        /** The sender does not know the members yet, or uses a code that this release does not know. */
        UNSTATED(0),
        /** The sender waits to be added. */
        JOINING(1),
        /** The sender's log lists it as a current or former member. */
        LISTED(2);

        private final int code;

        SenderStatus(int code) {
            this.code = code;
        }

        int code() {
            return code;
        }

        static SenderStatus ofCode(int code) {
            return Arrays.stream(values())
                    .filter(status -> status.code == code)
                    .findFirst()
                    .orElse(UNSTATED);
        }
    }

    /**
     * Returns the address to which this node can connect, or null. A loopback address of another machine is useless.
     *
     * @param sender the other end of the connection that carried the announcement
     */
    @Nullable
    Address usableAddress(@Nullable SocketAddress sender) {
        if (address == null || !(sender instanceof InetSocketAddress source)) {
            return null;
        }
        if (address.isWildcard()) {
            return new Address(source.getAddress().getHostAddress(), address.port());
        }
        return address.isLoopback() && !source.getAddress().isLoopbackAddress() ? null : address;
    }
}
