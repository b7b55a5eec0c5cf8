// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import static io.paxos.internal.base.Checks.checkArgument;

import io.netty.util.NetUtil;
import io.paxos.internal.base.AllowedRange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A host name or IP address, and a port. */
public record Address(String host, int port) {
    private static final int PORT_MAX = 65_535;
    private static final int TEXT_LENGTH_MAX = 255;
    private static final Pattern HOST_AND_PORT = Pattern.compile("(?:([\\w.-]+)|\\[([\\w:.%-]+)\\]):([0-9]{1,5})");

    /**
     * Creates an address from application input, and checks it.
     *
     * @param field the setting that error messages name
     */
    public static Address checked(String field, String host, int port, int portMin) {
        checkArgument(!host.isBlank(), field + " host: '" + host + "' must not be blank");
        AllowedRange.require(field + " port", port, portMin, PORT_MAX);
        return new Address(host, port);
    }

    /** Checks the setting {@code advertise}: other machines must be able to parse the address and connect to it. */
    public static Address advertised(String host, int port) {
        return parse("advertise", checked("advertise", host, port, 1).toString());
    }

    /**
     * Parses the address of another process, such as {@code host:7101} or {@code [::1]:7101}.
     *
     * @param field the setting that error messages name
     * @throws IllegalArgumentException if the text is malformed, or its host is a wildcard
     */
    public static Address parse(String field, String text) {
        Address address = parseOrNull(text);
        if (address == null) {
            throw new IllegalArgumentException(field + ": '" + FailureText.printable(text)
                    + "' is not of the form host:port or [IPv6 address]:port, with a port in 1.." + PORT_MAX);
        }
        checkArgument(!address.isWildcard(), field + ": " + address + " is a wildcard; name a host that others reach");
        return address;
    }

    /** Parses {@code host:port} as an operator types it. Surrounding spaces and a wildcard are allowed. */
    public static Address parseArgument(String text) {
        Address address = parseOrNull(text.strip());
        if (address == null) {
            throw new IllegalArgumentException("'" + text + "' is not of the form host:port with a port in 1..65535");
        }
        return address;
    }

    /** Parses the format of {@link #toString}. Returns null if the text is malformed or longer than 255 characters. */
    public static @Nullable Address parseOrNull(String text) {
        Address address = parseAnyPort(text);
        return address == null || address.port < 1 || address.port > PORT_MAX ? null : address;
    }

    /** Like {@link #parseOrNull}, but the caller checks the range of the port. */
    static @Nullable Address parseAnyPort(String text) {
        Matcher parts = HOST_AND_PORT.matcher(text);
        if (text.length() > TEXT_LENGTH_MAX || !parts.matches()) {
            return null;
        }
        return new Address(parts.group(1) != null ? parts.group(1) : parts.group(2), Integer.parseInt(parts.group(3)));
    }

    /** Returns whether the host is {@code 0.0.0.0} or {@code ::}. */
    public boolean isWildcard() {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return literal != null && literal.isAnyLocalAddress();
    }

    /** Returns whether the host is a loopback address or {@code localhost}. Does not look up names. */
    public boolean isLoopback() {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return literal != null ? literal.isLoopbackAddress() : host.equalsIgnoreCase("localhost");
    }

    /**
     * Returns the first address of the host that belongs to this machine. Blocks during the name lookup.
     *
     * @throws IOException with the message "cannot bind HOST:PORT: unknown host"
     */
    public InetSocketAddress resolveForBind() throws IOException {
        try {
            return new InetSocketAddress(firstLocal(InetAddress.getAllByName(host)), port);
        } catch (UnknownHostException unknown) {
            throw new IOException("cannot bind " + this + ": " + FailureText.of(unknown), unknown);
        }
    }

    /** Returns the IP address and the port of a socket, for messages. */
    public static String describe(@Nullable SocketAddress socket) {
        return socket instanceof InetSocketAddress resolved && !resolved.isUnresolved()
                ? new Address(NetUtil.toAddressString(resolved.getAddress()), resolved.getPort()).toString()
                : String.valueOf(socket);
    }

    /** If no candidate is local, returns the first one, so that the caller's bind reports the reason. */
    static InetAddress firstLocal(InetAddress... candidates) {
        return candidates.length == 1
                ? candidates[0]
                : Arrays.stream(candidates).filter(Address::isLocal).findFirst().orElse(candidates[0]);
    }

    /**
     * Returns whether the address belongs to this machine. It binds port 0 instead of the configured port, so that a
     * port in use does not make the caller choose another address.
     */
    public static boolean isLocal(InetAddress candidate) {
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(candidate, 0));
            return true;
        } catch (IOException notLocal) {
            return false;
        }
    }

    @Override
    public String toString() {
        boolean needsBrackets = host.contains(":") && !host.startsWith("[");
        return (needsBrackets ? "[" + host + "]" : host) + ":" + port;
    }
}
