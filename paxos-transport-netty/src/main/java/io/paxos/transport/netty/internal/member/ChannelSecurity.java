// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;

/** Finds out whether a channel uses TLS. */
final class ChannelSecurity {
    private ChannelSecurity() {}

    static ConnectionSecurity of(Channel channel) {
        return channel.pipeline().get(SslHandler.class) == null ? ConnectionSecurity.PLAIN : ConnectionSecurity.TLS;
    }
}
