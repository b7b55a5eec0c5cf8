// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.load;

import java.util.Locale;

/** The process that generates the load. */
public enum LoadPlace {
    /** A remote client in the benchmark's own process. */
    CLIENT("a remote client in a process of its own"),
    LEADER("the leader, inside its own JVM"),
    FOLLOWER("a follower, inside its own JVM");

    private final String description;

    LoadPlace(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
