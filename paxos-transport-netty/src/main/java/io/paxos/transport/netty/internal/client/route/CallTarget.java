// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import io.paxos.transport.netty.client.PaxosClient;

/** The log that a {@link PaxosClient} addresses. */
public sealed interface CallTarget {
    CallTarget ONLY_LOG = new OnlyLog();

    /** The log of a cluster without groups. */
    record OnlyLog() implements CallTarget {}

    /** The group that owns a hash slot, or the log of a cluster without groups. */
    record HashSlot(int number) implements CallTarget {}

    /** A group with a known number. */
    record NumberedGroup(int number) implements CallTarget {}
}
