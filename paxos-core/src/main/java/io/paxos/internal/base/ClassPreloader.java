// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

/** Loads classes before a failover needs them, because callers then wait for each one. */
public final class ClassPreloader {
    private ClassPreloader() {}

    /** Loads, verifies and initializes the classes, with all their nested ones. */
    public static void load(Class<?>... classes) {
        for (Class<?> each : classes) {
            for (Class<?> member : each.getNestMembers()) {
                try {
                    Class.forName(member.getName(), true, member.getClassLoader());
                } catch (ClassNotFoundException notFoundByName) {
                    return; // The classes are then loaded at their first use.
                }
            }
        }
    }
}
