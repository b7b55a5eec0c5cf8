// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map from byte arrays to byte arrays, which compares keys as unsigned bytes. {@link #capture} returns a
 * point-in-time view in constant time. Another thread can read that view while the map changes.
 *
 * <p>The map is a copy-on-write B+ tree, so no choice of keys makes it slow. Each capture starts a new generation, and
 * each node records the generation that created it. A capture may share the nodes of older generations, so they are
 * never modified. A change copies each such node on the path from the root to its key. The replaced nodes and values
 * stay in memory until the capture has been read. At worst, this doubles the memory.
 *
 * <p>One thread owns the map. Another thread may own its {@link Contents}, and any number may read a {@link View}.
 */
public final class CapturableMap {

    /** A node with fewer entries takes some from a sibling, or merges with it. The root is exempt. */
    private static final int ENTRIES_MIN = MapNode.CAPACITY / 4;

    /** A restore leaves space in each node, so that the first insertions need not split them all. */
    private static final int RESTORED_ENTRIES_MAX = MapNode.CAPACITY * 3 / 4;

    /** Receives entries. It must not change the arrays. */
    @FunctionalInterface
    public interface Visitor {
        void visit(byte[] key, byte[] value) throws IOException;
    }

    /** Supplies entries in key order. */
    public interface Source {
        byte[] nextKey() throws IOException;

        byte[] nextValue() throws IOException;
    }

    /** A capture of the map. One thread can read it, once. */
    public static final class Contents {
        private final int size;
        private final ArrayDeque<MapNode> unvisited = new ArrayDeque<>();

        private Contents(MapNode root, int size) {
            this.size = size;
            unvisited.push(root);
        }

        public int size() {
            return size;
        }

        /** Visits all entries in key order. A second call visits none. */
        public void forEach(Visitor visitor) throws IOException {
            // Nothing else here refers to a visited node, so the garbage collector can free it.
            for (MapNode node = unvisited.poll(); node != null; node = unvisited.poll()) {
                for (int i = 0; i < node.count(); i++) {
                    if (node.leaf) {
                        visitor.visit(node.key(i), node.value(i));
                    } else {
                        unvisited.push(node.child(node.count() - 1 - i));
                    }
                }
            }
        }
    }

    /** A capture of the map for lookups. Thread-safe. Callers must not change the arrays that it returns. */
    public static final class View {
        private final CapturableMap map;
        private final MapNode root;
        private final long generation;
        private final long sharedBefore;

        private View(CapturableMap map) {
            this.map = map;
            this.root = map.root;
            this.generation = map.generation;
            this.sharedBefore = map.sharedGeneration;
        }

        public byte @Nullable [] get(byte[] key) {
            return find(root, key);
        }

        /** Returns the first entry whose key is not below this one, or null. */
        public Map.@Nullable Entry<byte[], byte[]> ceiling(byte[] key) {
            return root.ceiling(key);
        }

        /** See {@link CapturableMap#visitRange}. */
        public boolean visitRange(byte[] from, byte[] to, BiPredicate<byte[], byte[]> visitor) {
            return root.visitRange(from, to, visitor);
        }

        /** Returns the last entry whose key is below this one, or null. */
        public Map.@Nullable Entry<byte[], byte[]> lower(byte[] key) {
            return root.lower(key);
        }
    }

    private MapNode root = new MapNode(true, 0);
    private int size;
    private long generation;

    /** A capture may share the nodes up to this generation. */
    private long sharedGeneration = -1;

    public int size() {
        return size;
    }

    public byte @Nullable [] get(byte[] key) {
        return find(root, key);
    }

    private static byte @Nullable [] find(MapNode top, byte[] key) {
        MapNode node = top;
        while (!node.leaf) {
            node = node.child(node.childIndex(key));
        }
        int index = node.search(key);
        return index < 0 ? null : node.value(index);
    }

    /** Returns the previous value, or null. */
    public byte @Nullable [] put(byte[] key, byte[] value) {
        MapNode top = writableRoot();
        if (top.count() == MapNode.CAPACITY) {
            root = new MapNode(false, generation);
            root.insert(0, top.key(0), top);
            split(root, 0);
        }
        return insert(root, key, value);
    }

    /** Returns the removed value, or null. */
    public byte @Nullable [] remove(byte[] key) {
        byte[] previous = get(key);
        if (previous != null) {
            delete(writableRoot(), key);
            size--;
            if (!root.leaf && root.count() == 1) {
                root = root.child(0);
            }
        }
        return previous;
    }

    /** Visits the entries in key order until the visitor returns false. Returns whether it accepted all of them. */
    public boolean visitWhile(BiPredicate<byte[], byte[]> visitor) {
        return visitWhile(root, visitor);
    }

    private static boolean visitWhile(MapNode node, BiPredicate<byte[], byte[]> visitor) {
        for (int i = 0; i < node.count(); i++) {
            if (!(node.leaf ? visitor.test(node.key(i), node.value(i)) : visitWhile(node.child(i), visitor))) {
                return false;
            }
        }
        return true;
    }

    /** Like {@link #visitWhile}, for the keys from {@code from} up to, but without, {@code to}. */
    public boolean visitRange(byte[] from, byte[] to, BiPredicate<byte[], byte[]> visitor) {
        return root.visitRange(from, to, visitor);
    }

    /** Visits all entries in key order. */
    public void forEach(BiConsumer<byte[], byte[]> visitor) {
        visitWhile((key, value) -> {
            visitor.accept(key, value);
            return true;
        });
    }

    /**
     * Removes the entries whose key fails the test, and passes each to the listener. It builds a new tree in one pass,
     * which is faster than many removals.
     */
    public void retain(Predicate<byte[]> isKept, BiConsumer<byte[], byte[]> onRemoved) {
        List<MapNode> leaves = new ArrayList<>(List.of(new MapNode(true, generation)));
        forEach((key, value) -> {
            if (!isKept.test(key)) {
                size--;
                onRemoved.accept(key, value);
                return;
            }
            MapNode last = leaves.get(leaves.size() - 1);
            last.insert(last.count(), key, value);
            if (last.count() == RESTORED_ENTRIES_MAX + ENTRIES_MIN) {
                leaves.add(new MapNode(true, generation));
                last.redistribute(leaves.get(leaves.size() - 1), RESTORED_ENTRIES_MAX);
            }
        });
        root = rootOf(leaves);
    }

    public void clear() {
        root = new MapNode(true, generation);
        size = 0;
    }

    /** Captures the current entries in constant time. */
    public Contents capture() {
        sharedGeneration = generation++;
        return new Contents(root, size);
    }

    /** Captures the current entries in constant time. */
    public View view() {
        View view = new View(this);
        sharedGeneration = generation++;
        return view;
    }

    /** Declares that no thread reads the view any more. For the newest capture, that saves later copies. */
    public void discard(View view) {
        if (view.map == this && view.generation == sharedGeneration) {
            sharedGeneration = view.sharedBefore;
        }
    }

    /**
     * Replaces all entries.
     *
     * @throws IOException if the keys do not ascend or the source fails; the map is then unchanged
     */
    public void restore(int entries, Source source) throws IOException {
        root = rootOf(readLeaves(entries, source));
        size = entries;
    }

    private MapNode rootOf(List<MapNode> leaves) {
        List<MapNode> level = leaves;
        while (level.size() > 1) {
            level = parentsOf(level);
        }
        return level.get(0);
    }

    private List<MapNode> readLeaves(int entries, Source source) throws IOException {
        List<MapNode> leaves = new ArrayList<>();
        byte[] previousKey = null;
        int left = entries;
        do {
            MapNode leaf = new MapNode(true, generation);
            for (int count = countOfNextNode(left); leaf.count() < count; left--) {
                byte[] key = source.nextKey();
                if (previousKey != null && Arrays.compareUnsigned(previousKey, key) >= 0) {
                    throw new IOException(
                            "keys do not ascend: one of " + previousKey.length + " bytes, then one of " + key.length);
                }
                leaf.insert(leaf.count(), key, source.nextValue());
                previousKey = key;
            }
            leaves.add(leaf);
        } while (left > 0);
        return leaves;
    }

    private List<MapNode> parentsOf(List<MapNode> children) {
        List<MapNode> parents = new ArrayList<>();
        int next = 0;
        while (next < children.size()) {
            MapNode parent = new MapNode(false, generation);
            for (int count = countOfNextNode(children.size() - next); parent.count() < count; next++) {
                parent.insert(parent.count(), children.get(next).key(0), children.get(next));
            }
            parents.add(parent);
        }
        return parents;
    }

    /** The last node takes a small remainder too, so that none has fewer than {@link #ENTRIES_MIN}. */
    private static int countOfNextNode(int entriesLeft) {
        return entriesLeft < RESTORED_ENTRIES_MAX + ENTRIES_MIN ? entriesLeft : RESTORED_ENTRIES_MAX;
    }

    // ---- the tree ---------------------------------------------------------------------------------------------

    private MapNode writable(MapNode node) {
        return node.generation > sharedGeneration ? node : node.copyIn(generation);
    }

    private MapNode writableRoot() {
        root = writable(root);
        return root;
    }

    /** Stores only a new copy, because each store into an old object is work for the garbage collector. */
    private MapNode writableChild(MapNode parent, int index) {
        MapNode child = parent.child(index);
        MapNode writable = writable(child);
        if (writable != child) {
            parent.setItem(index, writable);
        }
        return writable;
    }

    /** Inserts below a writable node that is not full. Returns the previous value, or null. */
    private byte @Nullable [] insert(MapNode node, byte[] key, byte[] value) {
        if (node.leaf) {
            return insertIntoLeaf(node, key, value);
        }
        int index = node.childIndex(key);
        if (node.child(index).count() == MapNode.CAPACITY) {
            split(node, index);
            index = node.childIndex(key);
        }
        byte[] previous = insert(writableChild(node, index), key, value);
        if (previous == null) {
            updateKey(node, index);
        }
        return previous;
    }

    private byte @Nullable [] insertIntoLeaf(MapNode leaf, byte[] key, byte[] value) {
        int index = leaf.search(key);
        if (index < 0) {
            leaf.insert(-index - 1, key, value);
            size++;
            return null;
        }
        byte[] previous = leaf.value(index);
        leaf.setItem(index, value);
        return previous;
    }

    private void split(MapNode parent, int index) {
        MapNode left = writableChild(parent, index);
        MapNode right = new MapNode(left.leaf, generation);
        left.redistribute(right, left.count() / 2);
        parent.insert(index + 1, right.key(0), right);
    }

    /** Deletes an existing key below a writable node. */
    private void delete(MapNode node, byte[] key) {
        if (node.leaf) {
            node.remove(node.search(key));
            return;
        }
        int index = node.childIndex(key);
        MapNode child = writableChild(node, index);
        delete(child, key);
        updateKey(node, index);
        if (child.count() < ENTRIES_MIN) {
            rebalance(node, Math.max(0, index - 1));
        }
    }

    /** Merges a child with its right sibling, or divides their entries evenly. */
    private void rebalance(MapNode parent, int index) {
        MapNode left = writableChild(parent, index);
        MapNode right = writableChild(parent, index + 1);
        int entries = left.count() + right.count();
        if (entries < MapNode.CAPACITY) {
            left.redistribute(right, entries);
            parent.remove(index + 1);
        } else {
            left.redistribute(right, entries / 2);
            updateKey(parent, index + 1);
        }
    }

    /** A parent holds the same array as its child, so identity shows whether the first key has changed. */
    @SuppressWarnings("ReferenceEquality")
    private static void updateKey(MapNode parent, int index) {
        byte[] first = parent.child(index).key(0);
        if (parent.key(index) != first) {
            parent.setKey(index, first);
        }
    }
}
