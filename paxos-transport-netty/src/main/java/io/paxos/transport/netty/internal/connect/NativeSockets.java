// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.unix.Errors;
import io.netty.util.Version;
import io.paxos.internal.base.log.Loggers;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Detects Netty's epoll transport, which is an optional dependency. It needs Linux, its jars and a native library that
 * loads. With {@code -Dio.netty.transport.noNative=true}, Netty reports it as unavailable.
 */
public final class NativeSockets {
    private static final Logger LOG = Loggers.of(NativeSockets.class);

    private static final boolean AVAILABLE = detect();

    private NativeSockets() {}

    /** Returns whether epoll works in this process. The factory methods require that. */
    public static boolean isAvailable() {
        return AVAILABLE;
    }

    private static boolean detect() {
        try {
            return Linked.detect();
        } catch (LinkageError | RuntimeException unusable) {
            LOG.debug("epoll is not on the class path, or does not fit this Netty: {}", unusable.toString());
            return false;
        }
    }

    /** Returns whether epoll channels can run on the event loops. Null stands for loops that are yet to be created. */
    public static boolean suits(@Nullable EventLoopGroup group) {
        return AVAILABLE && (group == null || Linked.runsEpoll(group));
    }

    public static IoHandlerFactory ioHandlers() {
        return Linked.ioHandlers();
    }

    public static SocketChannel newChannel() {
        return Linked.newChannel();
    }

    public static ServerSocketChannel newServerChannel() {
        return Linked.newServerChannel();
    }

    /** Writes pending output of an epoll channel without waiting for the socket's event. Ignores other channels. */
    public static void flushNow(Channel channel) {
        if (AVAILABLE) {
            Linked.flushNow(channel);
        }
    }

    /** Returns which epoll jar has another version than Netty's transport, or null. */
    private static @Nullable String versionMismatch(Map<String, Version> versions) {
        Version transport = versions.get("netty-transport");
        for (String jar : List.of("netty-transport-classes-epoll", "netty-transport-native-epoll")) {
            Version epoll = versions.get(jar);
            if (transport != null && epoll != null && !epoll.artifactVersion().equals(transport.artifactVersion())) {
                return jar + " " + epoll.artifactVersion() + " does not match Netty " + transport.artifactVersion();
            }
        }
        return null;
    }

    /** The only class that names the optional types. Without their jar, the JVM cannot link it. */
    private static final class Linked {
        static String describeUnavailability() {
            boolean isLinux = System.getProperty("os.name", "").startsWith("Linux");
            return isLinux ? "of " + Epoll.unavailabilityCause() : "epoll needs Linux";
        }

        static boolean detect() {
            String mismatch = versionMismatch(Version.identify(Epoll.class.getClassLoader()));
            if (mismatch != null) {
                LOG.info("uses NIO instead of epoll, because {}", mismatch);
                return false;
            }
            if (!Epoll.isAvailable()) {
                LOG.info("uses NIO instead of epoll, because {}", describeUnavailability());
                return false;
            }
            // A library of another version can load, and fail only when it is used. A merged jar may hide the versions.
            // So use the sockets, the error codes and the handlers once.
            newChannel().unsafe().closeForcibly();
            return Errors.ERRNO_EAGAIN_NEGATIVE < 0 && ioHandlers() != null;
        }

        static boolean runsEpoll(EventLoopGroup group) {
            return group.iterator().next() instanceof IoEventLoop loop && loop.isIoType(EpollIoHandler.class);
        }

        static IoHandlerFactory ioHandlers() {
            return EpollIoHandler.newFactory();
        }

        static SocketChannel newChannel() {
            return new EpollSocketChannel();
        }

        static ServerSocketChannel newServerChannel() {
            return new EpollServerSocketChannel();
        }

        static void flushNow(Channel channel) {
            if (channel.unsafe() instanceof EpollIoHandle handle) {
                EpollIoEvent writable = () -> EpollIoOps.EPOLLOUT;
                handle.handle(null, writable);
            }
        }
    }
}
