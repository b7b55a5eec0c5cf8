// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

/** This host's release of one group's state machine, also without a replica. Only its checks may call its methods. */
public interface RelayMachine {
    CheckExecutor checks();

    /** Returns the release. Throws a {@link RuntimeException} if this host cannot create the state machine. */
    int release();

    /** Returns the lowest release that can apply the command. If that is unknown, returns {@link #release}. */
    int requiredRelease(byte[] command);
}
