// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import io.paxos.examples.login.LoginOptions;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.AddressList;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A server that a command asks.
 *
 * @param isHttp true for the admin port of any application, and false for the Redis port of {@code paxos-kv}
 */
public record ServerAddress(Address address, boolean isHttp) {

    private static final Pattern URL = Pattern.compile("(?i)http://([^/]*+)/?");

    /**
     * Reads a list of {@code host:port} and {@code http://host:port}, by the rules of {@link AddressList}.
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
                    + "' is not of the form http://host:port; the admin port has no TLS and no path");
        }
        String hostAndPort = url.matches() ? url.group(1) : entry;
        return new ServerAddress(AddressList.parse(field, hostAndPort).get(0), url.matches());
    }

    /** Returns the address for a socket. Blocks during the name lookup. */
    public InetSocketAddress resolve() {
        return new InetSocketAddress(address.host(), address.port());
    }

    @Override
    public String toString() {
        return (isHttp ? "http://" : "") + address;
    }
}
