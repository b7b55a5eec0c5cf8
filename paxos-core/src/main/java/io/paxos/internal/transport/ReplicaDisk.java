// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.transport;

import io.paxos.internal.storage.Storage;
import java.util.function.BooleanSupplier;

/**
 * The directory of a host's replicas, which can be a volume of its own.
 *
 * @param isInUse false while it has never held a replica, like a mount point without its disk
 */
public record ReplicaDisk(Storage directory, BooleanSupplier isInUse) {}
