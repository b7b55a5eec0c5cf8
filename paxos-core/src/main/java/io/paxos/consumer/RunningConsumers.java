// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import static io.paxos.internal.base.Checks.checkState;

import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Set;

/** Refuses a second consumer with the same name on one node, host or client. Thread-safe. */
final class RunningConsumers {
    private static final IdentityHashMap<Object, Set<String>> NAMES_BY_SOURCE = new IdentityHashMap<>();

    private RunningConsumers() {}

    static synchronized void claim(Object source, String name) {
        checkState(
                NAMES_BY_SOURCE.computeIfAbsent(source, each -> new HashSet<>()).add(name),
                "a consumer named " + name + " already runs here; close it first, or choose another name");
    }

    static synchronized void release(Object source, String name) {
        Set<String> names = NAMES_BY_SOURCE.get(source);
        if (names != null && names.remove(name) && names.isEmpty()) {
            NAMES_BY_SOURCE.remove(source);
        }
    }
}
