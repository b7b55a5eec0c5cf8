// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.paxos.transport.netty.ClientRight;
import java.util.Optional;

/**
 * The text with which a host denies a request in one group. It travels in the ordinary failure of that request, so
 * older clients need no new message. Its prefix lets a newer client fail the call at once.
 */
public final class GroupDenial {
    private static final String PREFIX = "NOPERM ";

    private GroupDenial() {}

    /** Explains the denial. The right is the user's right in the group, if it has any. */
    public static String text(String user, int group, Optional<ClientRight> right, String request, ClientRight needed) {
        return PREFIX + "user '" + user + "' has "
                + right.map(known -> "the right " + known).orElse("no right") + " in group " + group + ", " + request
                + " needs " + needed;
    }

    public static boolean matches(String text) {
        return text.startsWith(PREFIX);
    }
}
