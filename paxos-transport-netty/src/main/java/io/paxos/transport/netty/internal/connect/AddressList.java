// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Reads every list of addresses, for the builders and for the command line. Commas or spaces separate the entries.
 * Empty entries are ignored, but a list must have at least one address.
 */
public final class AddressList {
    /** Includes line breaks, and the no-break spaces and byte order marks of pasted text. */
    private static final Pattern SPACES = Pattern.compile("[\\p{javaWhitespace}\\h\\x{feff}]+");

    private static final Pattern SEPARATOR = Pattern.compile("[, ]");

    private AddressList() {}

    /**
     * Parses a list such as {@code host:7001,[::1]:7001}. Keeps the order, and drops repeated addresses.
     *
     * @param field the setting that error messages name
     * @throws IllegalArgumentException if the list is empty, or an entry is malformed
     */
    public static List<Address> parse(String field, String list) {
        List<Address> addresses = new ArrayList<>();
        for (String entry : entriesOf(field, list, "host:port")) {
            Address address = Address.parseOrNull(entry);
            if (address == null) {
                throw malformed(field, entry, "host:port or [IPv6 address]:port, with a port in 1..65535");
            }
            addresses.add(address);
        }
        return addresses.stream().distinct().toList();
    }

    /**
     * Parses a list such as {@code n1=host:7101,n2=[::1]:7101}.
     *
     * @param field the setting that error messages name
     * @throws IllegalArgumentException if the list is empty, an entry is malformed, or a node or an address appears
     *     twice
     */
    public static Map<NodeId, Address> parseByNode(String field, String list) {
        Map<NodeId, Address> addresses = new TreeMap<>();
        for (String entry : entriesOf(field, list, "n1=host:port")) {
            int separator = entry.indexOf('=');
            Address written = separator < 0 ? null : Address.parseAnyPort(entry.substring(separator + 1));
            if (written == null) {
                throw malformed(field, entry, "n1=host:port or n1=[IPv6 address]:port");
            }
            NodeId node = NodeId.parse(entry.substring(0, separator));
            Address address = Address.checked(field + " " + node, written.host(), written.port(), 1);
            checkArgument(!addresses.containsKey(node), field + ": " + node + " appears twice");
            checkArgument(!addresses.containsValue(address), field + ": two nodes have the address " + address);
            addresses.put(node, address);
        }
        return addresses;
    }

    /**
     * Splits a list without checking its entries.
     *
     * @param form the form of an entry, for the message about an empty list
     */
    public static List<String> entriesOf(String field, String list, String form) {
        String compact = SPACES.matcher(list).replaceAll(" ").replace(" =", "=").replace("= ", "=");
        List<String> entries = SEPARATOR
                .splitAsStream(compact)
                .filter(entry -> !entry.isEmpty())
                .toList();
        if (entries.isEmpty()) {
            throw malformed(field, list, form + "; the list is empty");
        }
        return entries;
    }

    private static IllegalArgumentException malformed(String field, String text, String form) {
        return new IllegalArgumentException(
                field + ": '" + FailureText.printable(text) + "' is not of the form " + form);
    }
}
