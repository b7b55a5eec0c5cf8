// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

/**
 * The addresses of a node, as the log stores them. They are hints, and only transports interpret them.
 *
 * @param member the address for other members; empty if unknown
 * @param client the address for clients; empty if unknown
 */
public record NodeAddress(String member, String client) {
    /** Maximum length of one address in characters. */
    public static final int LENGTH_MAX = 300;

    /** Both addresses are unknown. */
    public static final NodeAddress UNKNOWN = new NodeAddress("", "");

    public NodeAddress {
        requireValid(member);
        requireValid(client);
    }

    /**
     * Checks that the log can store the address.
     *
     * @throws IllegalArgumentException if it is too long, or contains a space or a control character
     */
    public static void requireValid(String address) {
        if (address.length() > LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "address: " + address.length() + " characters exceed the limit of " + LENGTH_MAX);
        }
        for (int i = 0; i < address.length(); i++) {
            if (Character.isWhitespace(address.charAt(i)) || Character.isISOControl(address.charAt(i))) {
                throw new IllegalArgumentException("address: spaces and control characters are not allowed");
            }
        }
    }

    /** Returns these addresses, overwritten with those that the update knows. */
    public NodeAddress updatedBy(NodeAddress update) {
        return new NodeAddress(
                update.member.isEmpty() ? member : update.member, update.client.isEmpty() ? client : update.client);
    }
}
