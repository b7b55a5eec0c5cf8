// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

/** A handle of a node or host that may not have started yet. */
public interface StartsAtFirstUse {
    DeferredStart<?> deferredStart();
}
