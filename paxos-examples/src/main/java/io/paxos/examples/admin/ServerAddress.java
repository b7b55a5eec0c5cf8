// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import io.paxos.examples.login.LoginOptions;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.AddressList;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A server that a command asks.
 *
 * @param scheme {@code http} or {@code https} for the admin port of any application, and empty for the Redis port of
 *     {@code paxos-kv}
 */
public record ServerAddress(Address address, String scheme) {

    private static final Pattern URL = Pattern.compile("(?i)(https?)://([^/]*+)/?");

    /**
     * Reads a list of {@code host:port} and {@code http(s)://host:port}, by the rules of {@link AddressList}.
     *
     * @param field the option that error messages name
     */
    public static List<ServerAddress> parseList(String field, String list) {
        LoginOptions.requireNoLogin(field, list);
        return AddressList.entriesOf(field, list, "host:port").stream()
                .map(entry -> parse(field, entry))
                .distinct()
                .toList();
    }

    private static ServerAddress parse(String field, String entry) {
        Matcher url = URL.matcher(entry);
        if (!url.matches() && entry.contains("://")) {
            throw new IllegalArgumentException(field + ": '" + FailureText.printable(entry)
                    + "' is not of the form http://host:port or https://host:port; the admin port has no path");
        }
        String hostAndPort = url.matches() ? url.group(2) : entry;
        return new ServerAddress(
                AddressList.parse(field, hostAndPort).get(0),
                url.matches() ? url.group(1).toLowerCase(Locale.ROOT) : "");
    }

    /** Returns whether this is an admin port, with or without TLS. */
    public boolean isHttp() {
        return !scheme.isEmpty();
    }

    /** Returns the address for a socket. Blocks during the name lookup. */
    public InetSocketAddress resolve() {
        return new InetSocketAddress(address.host(), address.port());
    }

    @Override
    public String toString() {
        return (isHttp() ? scheme + "://" : "") + address;
    }
}
