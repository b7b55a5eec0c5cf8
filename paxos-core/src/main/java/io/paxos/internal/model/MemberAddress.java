// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import io.paxos.model.MemberId;
import io.paxos.model.NodeId;

/**
 * The address at which one process of a member accepts connections.
 *
 * @param member the process's node and data directory
 * @param boot counts the starts on that directory, from 1. The address with the higher boot is newer
 * @param address printable ASCII without spaces, such as {@code 10.0.0.4:7101}; empty if unknown
 */
public record MemberAddress(MemberId member, long boot, String address) {

    /** Maximum length of an address in characters. */
    public static final int LENGTH_MAX = 255;

    public MemberAddress {
        if (member.isNone() || boot < 1) {
            throw new IllegalArgumentException("member address: " + member + " or boot " + boot + " is out of range");
        }
        if (address.length() > LENGTH_MAX || address.chars().anyMatch(c -> c <= ' ' || c > '~')) {
            throw new IllegalArgumentException(
                    "member address: allowed are at most " + LENGTH_MAX + " printable ASCII characters without spaces");
        }
    }

    /** Returns the member's node. */
    public NodeId node() {
        return member.node();
    }
}
