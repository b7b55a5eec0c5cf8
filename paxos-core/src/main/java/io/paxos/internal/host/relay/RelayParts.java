// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.model.NodeId;
import java.util.random.RandomGenerator;

/** What the sessions and calls of one {@link Relay} share. */
record RelayParts(NodeId self, RelaySettings settings, RelayPorts ports, CalledHosts hosts, RandomGenerator random) {}
