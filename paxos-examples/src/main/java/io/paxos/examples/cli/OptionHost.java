// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import io.netty.util.NetUtil;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.stream.Stream;

/** Checks the form of an option that names a host. A name that cannot be resolved may still appear later. */
public final class OptionHost {

    private OptionHost() {}

    /** Throws a {@link BadFlagException} if the text can never be a host name or an IP address. */
    public static void require(String option, String host) {
        if (!host.matches("[\\w.-]+") && !(NetUtil.isValidIpV6Address(host) && host.matches("[\\w:.%\\[\\]-]+"))) {
            throw new BadFlagException(option + ": '" + FailureText.printable(host)
                    + "' is not a host name or an IP address; write it without a port, quotes or a comment");
        }
    }

    /** Precedes a refusal, because a name that cannot be resolved yet may still mean loopback. */
    public static void requireKnown(String option, String host) throws IOException {
        try {
            var _ = InetAddress.getAllByName(host);
        } catch (UnknownHostException unknown) {
            throw new IOException(option + ": the host " + host + " is unknown", unknown);
        }
    }

    /** Returns whether a port on this host would listen on another address than loopback. */
    public static boolean isReachableByOthers(String host) {
        try {
            return !Stream.of(InetAddress.getAllByName(host)).allMatch(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException unknown) {
            return true; // the name may exist when the server binds its port
        }
    }
}
