// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.paxos.internal.base.log.Loggers;
import java.util.List;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;

/**
 * TCP keepalive settings. If the platform cannot set the timing, for example without the module {@code jdk.net}, the
 * timing of the operating system applies.
 *
 * @param idleSeconds time without traffic before the first probe
 * @param intervalSeconds time between probes
 * @param probes number of unanswered probes after which the connection closes
 */
public record KeepAlive(int idleSeconds, int intervalSeconds, int probes) {
    private static final Logger LOG = Loggers.of(KeepAlive.class);

    /** Closes a dead client connection after two minutes. */
    public static final KeepAlive CLIENTS = new KeepAlive(60, 20, 3);

    /** Netty's native transports are optional, so their options are found by name. */
    private static final List<String> NATIVE_OPTION_PREFIXES =
            List.of("io.netty.channel.epoll.EpollChannelOption#", "io.netty.channel.uring.IoUringChannelOption#");

    /** Enables keepalive on a channel, connected or not. Never throws. */
    public void applyTo(Channel channel) {
        ChannelConfig config = channel.config();
        try {
            config.setOption(ChannelOption.SO_KEEPALIVE, true);
            if (channel instanceof NioSocketChannel) {
                config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), idleSeconds);
                config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), intervalSeconds);
                config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), probes);
            } else {
                setNative(config, "TCP_KEEPIDLE", idleSeconds);
                setNative(config, "TCP_KEEPINTVL", intervalSeconds);
                setNative(config, "TCP_KEEPCNT", probes);
            }
        } catch (LinkageError | ChannelException | UnsupportedOperationException unavailable) {
            LOG.debug("cannot configure TCP keepalive for {}: {}", channel, unavailable.toString());
        }
    }

    private static void setNative(ChannelConfig config, String name, int value) {
        for (String prefix : NATIVE_OPTION_PREFIXES) {
            config.setOption(ChannelOption.<Integer>valueOf(prefix + name), value);
        }
    }
}
