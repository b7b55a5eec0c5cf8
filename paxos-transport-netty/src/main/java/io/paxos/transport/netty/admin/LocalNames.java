// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.netty.util.NetUtil;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names under which a port on loopback answers. A web site can point its own name at 127.0.0.1, and a browser then
 * lets that site read the port. A name such as {@code shop.localhost} is refused too, because some resolvers ask the
 * DNS for it.
 *
 * @param configured the host that the operator gave the port
 */
record LocalNames(String configured) {
    private static final Pattern AUTHORITY =
            Pattern.compile("(?:(?<name>[\\w.-]++)|\\[(?<address>[\\w:.%-]++)])(?::[0-9]*+)?");

    /** Checks a host with an optional port, as in the header {@code Host}. An empty one counts as absent. */
    boolean contains(String authority) {
        Matcher parts = AUTHORITY.matcher(authority);
        if (!parts.matches()) {
            return authority.isEmpty() || NetUtil.isValidIpV6Address(authority);
        }
        if (parts.group("name") == null) {
            return NetUtil.isValidIpV6Address(parts.group("address"));
        }
        String name = withoutLastDot(parts.group("name"));
        return NetUtil.isValidIpV4Address(name)
                || name.equalsIgnoreCase("localhost")
                || name.equalsIgnoreCase(withoutLastDot(configured));
    }

    private static String withoutLastDot(String name) {
        return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
    }
}
