// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import org.jspecify.annotations.Nullable;

/**
 * Represents the event loops of a transport that has selected epoll by itself. An application may register NIO channels
 * with the group that a transport returns, so this group runs NIO. Its thread starts only for such a channel or a task.
 * The library's own builders {@linkplain #unwrap use the transport's real loops} instead.
 */
public final class SharedLoops extends MultiThreadIoEventLoopGroup {

    private final EventLoopGroup nativeLoops;

    public SharedLoops(EventLoopGroup nativeLoops, int threads, String name) {
        super(threads, EventLoops.daemonThreadFactory(name), NioIoHandler.newFactory());
        this.nativeLoops = nativeLoops;
    }

    /** Returns the loops that the group represents, or else the argument. */
    public static @Nullable EventLoopGroup unwrap(@Nullable EventLoopGroup group) {
        return group instanceof SharedLoops shared ? shared.nativeLoops : group;
    }
}
