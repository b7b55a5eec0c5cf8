// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.internal.base.LibraryVersion;

/** The simulator runs internal classes of the core, which can change in any version. */
final class CoreVersion {
    private CoreVersion() {}

    /** @throws IllegalStateException if the core has another version than the simulator */
    static void requireSame() {
        try {
            // The compiler copies the constant into this class. Reflection reads it from the core that is present.
            requireSame(LibraryVersion.TEXT, (String)
                    LibraryVersion.class.getField("TEXT").get(null));
        } catch (ReflectiveOperationException unknown) {
            requireSame(LibraryVersion.TEXT, "of an unknown version");
        }
    }

    static void requireSame(String simulator, String core) {
        if (!simulator.equals(core)) {
            throw new IllegalStateException("paxos-simulation " + simulator + " cannot run paxos-core " + core
                    + "; give both dependencies the same version");
        }
    }
}
