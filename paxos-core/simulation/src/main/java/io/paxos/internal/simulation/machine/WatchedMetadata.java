// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;

/** The argument of a commit that reports each step of an iteration. A check can thus act in the middle of a commit. */
final class WatchedMetadata extends AbstractMap<Long, byte[]> {

    private final Map<Long, byte[]> metadata;
    private final Runnable onStep;

    WatchedMetadata(Map<Long, byte[]> metadata, Runnable onStep) {
        this.metadata = metadata;
        this.onStep = onStep;
    }

    @Override
    public Set<Map.Entry<Long, byte[]>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return metadata.size();
            }

            @Override
            public Iterator<Map.Entry<Long, byte[]>> iterator() {
                return watch(metadata.entrySet().iterator());
            }
        };
    }

    private <T> Iterator<T> watch(Iterator<T> entries) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                onStep.run();
                return entries.hasNext();
            }

            @Override
            public T next() {
                return entries.next();
            }
        };
    }
}
