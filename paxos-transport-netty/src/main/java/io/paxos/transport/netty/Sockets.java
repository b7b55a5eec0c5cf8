// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.netty.channel.ChannelFactory;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.paxos.transport.netty.internal.connect.NativeSockets;
import java.util.Objects;

/**
 * Selects Netty's socket implementation for a transport, an endpoint or a client. Without this setting, they use
 * {@link #preferred()}, or the implementation that matches the application's event loops.
 *
 * <p>To use epoll, add {@code io.netty:netty-transport-native-epoll} in your Netty version, with the classifier
 * {@code linux-x86_64} or {@code linux-aarch_64}. Java then needs
 * {@code --enable-native-access=ALL-UNNAMED}. On the module path, also pass
 * {@code --add-modules io.netty.transport.epoll.linux.x86_64,io.netty.transport.classes.epoll}.
 *
 * <p>If the application passes an {@code eventLoopGroup}, the sockets are NIO or epoll, like that group. Other kinds of
 * groups need this setting. Otherwise epoll on the class path is used, except in these cases:
 * <ul>
 *   <li>The native library does not load, for example from a {@code noexec} temporary directory.
 *       {@code -Dio.netty.native.workdir} names another directory.
 *   <li>An epoll jar has another version than Netty.
 *   <li>The application sets {@link #NIO}, or {@code -Dio.netty.transport.noNative=true}.
 * </ul>
 *
 * <p>The log gives the reason for a fallback, and {@link #preferred()} then equals {@link #NIO}.
 *
 * <p>Immutable and shareable. The three factories must be thread-safe and belong to one implementation.
 *
 * @param ioHandlers creates the handlers of event loops; unused if the application supplies event loops
 * @param dialling creates channels that connect
 * @param listening creates channels that accept
 */
public record Sockets(
        IoHandlerFactory ioHandlers,
        ChannelFactory<? extends SocketChannel> dialling,
        ChannelFactory<? extends ServerSocketChannel> listening) {

    /** The implementation based on the JDK's selectors. */
    public static final Sockets NIO =
            new Sockets(NioIoHandler.newFactory(), NioSocketChannel::new, NioServerSocketChannel::new);

    /**
     * Returns Netty's epoll transport if it is on the class path and its native library loads. Otherwise returns
     * {@link #NIO}.
     */
    public static Sockets preferred() {
        return Preferred.SOCKETS;
    }

    public Sockets {
        Objects.requireNonNull(ioHandlers, "ioHandlers");
        Objects.requireNonNull(dialling, "dialling");
        Objects.requireNonNull(listening, "listening");
    }

    /** Loads the native library only if an application uses the default. */
    private static final class Preferred {
        static final Sockets SOCKETS = NativeSockets.isAvailable()
                ? new Sockets(NativeSockets.ioHandlers(), NativeSockets::newChannel, NativeSockets::newServerChannel)
                : NIO;
    }
}
