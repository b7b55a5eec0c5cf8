// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** The entries of a simulated directory. A power loss can undo the changes since the last force. */
public final class DirectoryEntries<T> {
    /** The durable entries, and those after each later change. */
    final List<SortedMap<String, T>> versions = new ArrayList<>(List.of(new TreeMap<>()));

    public SortedMap<String, T> current() {
        return versions.get(versions.size() - 1);
    }

    public SortedMap<String, T> change() {
        versions.add(new TreeMap<>(current()));
        return current();
    }

    public void keepOnly(SortedMap<String, T> version) {
        versions.clear();
        versions.add(version);
    }

    public void force() {
        keepOnly(current());
    }

    /** Returns to the durable entries, or to those after any later change. Always draws a number. */
    public void keepAnyVersion(SplittableRandom random) {
        keepOnly(versions.get(random.nextInt(versions.size())));
    }

    void losePower(SplittableRandom random) {
        if (versions.size() > 1) {
            keepAnyVersion(random);
        }
    }
}
