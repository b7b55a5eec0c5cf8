// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map from byte arrays to byte arrays, which compares keys as unsigned bytes. {@link #capture} returns a
 * point-in-time view in constant time. Another thread can read that view while the map changes.
 *
 * <p>The map is a copy-on-write AVL tree, so no choice of keys makes it slow. Each capture starts a new generation, and
 * each node records the generation that created it. A capture may share the nodes of older generations, so they are
 * never modified. A change copies each such node on the path from the root to its key. The replaced nodes and values
 * stay in memory until the capture has been read. At worst, this doubles the memory.
 *
 * <p>One thread owns the map. Another thread may own its {@link Contents}.
 */
final class CapturableMap {

    private static final class Node {
        private final byte[] key;
        private final long generation;
        private byte[] value;
        private @Nullable Node left;
        private @Nullable Node right;
        private int height = 1;

        Node(byte[] key, byte[] value, long generation) {
            this.key = key;
            this.value = value;
            this.generation = generation;
        }

        void updateHeight() {
            height = 1 + Math.max(heightOf(left), heightOf(right));
        }
    }

    /** Receives entries. It must not change the arrays. */
    @FunctionalInterface
    interface Visitor {
        void visit(byte[] key, byte[] value) throws IOException;
    }

    /** Supplies entries in key order. */
    interface Source {
        byte[] nextKey() throws IOException;

        byte[] nextValue() throws IOException;
    }

    /** A capture of the map. One thread can read it, once. */
    static final class Contents {
        private final int size;
        private @Nullable Node root;

        private Contents(@Nullable Node root, int size) {
            this.root = root;
            this.size = size;
        }

        int size() {
            return size;
        }

        /** Visits all entries in key order. A second call visits none. */
        void forEach(Visitor visitor) throws IOException {
            ArrayDeque<Node> ancestors = new ArrayDeque<>();
            Node next = root;
            root = null; // lets the garbage collector free visited nodes
            while (next != null || !ancestors.isEmpty()) {
                while (next != null) {
                    ancestors.push(next);
                    next = next.left;
                }
                Node node = ancestors.pop();
                visitor.visit(node.key, node.value);
                next = node.right;
            }
        }
    }

    private @Nullable Node root;
    private int size;
    private long generation;

    /** The value that the current operation replaces or removes. */
    private byte @Nullable [] previousValue;

    int size() {
        return size;
    }

    byte @Nullable [] get(byte[] key) {
        Node node = root;
        while (node != null) {
            int order = Arrays.compareUnsigned(key, node.key);
            if (order == 0) {
                return node.value;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    /** Returns the previous value, or null. */
    byte @Nullable [] put(byte[] key, byte[] value) {
        previousValue = null;
        root = insert(root, key, value);
        return previousValue;
    }

    /** Returns the removed value, or null. */
    byte @Nullable [] remove(byte[] key) {
        previousValue = get(key);
        if (previousValue != null) {
            root = delete(root, key);
            size--;
        }
        return previousValue;
    }

    /** Visits the entries in key order until the visitor returns false. Returns whether it accepted all of them. */
    boolean visitWhile(BiPredicate<byte[], byte[]> visitor) {
        return visitWhile(root, visitor);
    }

    private static boolean visitWhile(@Nullable Node node, BiPredicate<byte[], byte[]> visitor) {
        return node == null
                || (visitWhile(node.left, visitor)
                        && visitor.test(node.key, node.value)
                        && visitWhile(node.right, visitor));
    }

    /** Visits all entries in key order. */
    void forEach(BiConsumer<byte[], byte[]> visitor) {
        visitWhile((key, value) -> {
            visitor.accept(key, value);
            return true;
        });
    }

    void clear() {
        root = null;
        size = 0;
    }

    /** Captures the current entries in constant time. */
    Contents capture() {
        generation++;
        return new Contents(root, size);
    }

    /**
     * Replaces all entries.
     *
     * @throws IOException if the keys do not ascend or the source fails; the map is then unchanged
     */
    void restore(int entries, Source source) throws IOException {
        Node restored = new TreeBuilder(source).build(entries);
        root = restored;
        size = entries;
    }

    // ---- the tree ---------------------------------------------------------------------------------------------

    /** Builds a balanced tree from ascending entries in linear time. */
    private final class TreeBuilder {
        private final Source source;
        private byte @Nullable [] previousKey;

        TreeBuilder(Source source) {
            this.source = source;
        }

        @Nullable
        Node build(int entries) throws IOException {
            if (entries == 0) {
                return null;
            }
            Node left = build(entries / 2);
            byte[] key = source.nextKey();
            if (previousKey != null && Arrays.compareUnsigned(previousKey, key) >= 0) {
                throw new IOException(
                        "keys do not ascend: one of " + previousKey.length + " bytes, then one of " + key.length);
            }
            previousKey = key;
            Node node = new Node(key, source.nextValue(), generation);
            node.left = left;
            node.right = build(entries - 1 - entries / 2);
            node.updateHeight();
            return node;
        }
    }

    private static int heightOf(@Nullable Node node) {
        return node == null ? 0 : node.height;
    }

    /** Returns the node, or a copy if a capture shares it. */
    private Node copyIfShared(Node node) {
        if (node.generation == generation) {
            return node;
        }
        Node copy = new Node(node.key, node.value, generation);
        copy.left = node.left;
        copy.right = node.right;
        copy.height = node.height;
        return copy;
    }

    private Node insert(@Nullable Node node, byte[] key, byte[] value) {
        if (node == null) {
            size++;
            return new Node(key, value, generation);
        }
        Node writable = copyIfShared(node);
        int order = Arrays.compareUnsigned(key, writable.key);
        if (order == 0) {
            previousValue = writable.value;
            writable.value = value;
            return writable;
        }
        if (order < 0) {
            writable.left = insert(writable.left, key, value);
        } else {
            writable.right = insert(writable.right, key, value);
        }
        return rebalance(writable);
    }

    /** Returns the tree without the key, which must exist. */
    private @Nullable Node delete(@Nullable Node node, byte[] key) {
        if (node == null) {
            throw new IllegalStateException("the key is not in the tree");
        }
        int order = Arrays.compareUnsigned(key, node.key);
        if (order == 0) {
            return joinSubtrees(node.left, node.right);
        }
        Node writable = copyIfShared(node);
        if (order < 0) {
            writable.left = delete(writable.left, key);
        } else {
            writable.right = delete(writable.right, key);
        }
        return rebalance(writable);
    }

    private @Nullable Node joinSubtrees(@Nullable Node left, @Nullable Node right) {
        if (left == null || right == null) {
            return left == null ? right : left;
        }
        Node first = right;
        while (first.left != null) {
            first = first.left;
        }
        Node top = new Node(first.key, first.value, generation);
        top.left = left;
        top.right = deleteFirst(right);
        return rebalance(top);
    }

    private @Nullable Node deleteFirst(Node node) {
        if (node.left == null) {
            return node.right;
        }
        Node writable = copyIfShared(node);
        writable.left = deleteFirst(node.left);
        return rebalance(writable);
    }

    /** Rebalances a node whose subtrees differ in height by at most two. */
    private Node rebalance(Node writable) {
        int balance = heightOf(writable.left) - heightOf(writable.right);
        if (balance > 1 && writable.left != null) {
            Node left = copyIfShared(writable.left);
            writable.left = heightOf(left.left) < heightOf(left.right) ? rotateLeft(left) : left;
            return rotateRight(writable);
        }
        if (balance < -1 && writable.right != null) {
            Node right = copyIfShared(writable.right);
            writable.right = heightOf(right.right) < heightOf(right.left) ? rotateRight(right) : right;
            return rotateLeft(writable);
        }
        writable.updateHeight();
        return writable;
    }

    private Node rotateRight(Node writable) {
        if (writable.left == null) {
            throw new IllegalStateException("the node has no left child");
        }
        Node top = copyIfShared(writable.left);
        writable.left = top.right;
        top.right = writable;
        writable.updateHeight();
        top.updateHeight();
        return top;
    }

    private Node rotateLeft(Node writable) {
        if (writable.right == null) {
            throw new IllegalStateException("the node has no right child");
        }
        Node top = copyIfShared(writable.right);
        writable.right = top.left;
        top.left = writable;
        writable.updateHeight();
        top.updateHeight();
        return top;
    }
}
