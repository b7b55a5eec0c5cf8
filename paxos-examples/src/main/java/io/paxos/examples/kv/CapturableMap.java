// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A map from bytes to bytes, sorted by unsigned keys. A capture takes constant time, and another thread can read it
 * while the map changes.
 *
 * <p>The map is an AVL tree, so no choice of keys makes it slow. Each node records the generation that created it. A
 * capture keeps the root and starts a new generation. Older nodes are immutable, so a change copies them along its
 * path, once per generation. A capture retains replaced nodes and values until it is read. At worst, this doubles the
 * memory.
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

        void measure() {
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
            ArrayDeque<Node> above = new ArrayDeque<>();
            Node next = root;
            root = null; // lets the garbage collector free visited nodes
            while (next != null || !above.isEmpty()) {
                while (next != null) {
                    above.push(next);
                    next = next.left;
                }
                Node node = above.pop();
                visitor.visit(node.key, node.value);
                next = node.right;
            }
        }
    }

    private @Nullable Node root;
    private int size;
    private long generation;

    /** The value that the current operation replaces or removes. */
    private byte @Nullable [] former;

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
        former = null;
        root = with(root, key, value);
        return former;
    }

    /** Returns the removed value, or null. */
    byte @Nullable [] remove(byte[] key) {
        former = get(key);
        if (former != null) {
            root = without(root, key);
            size--;
        }
        return former;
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
        Node restored = new TreeBuilder(source).tree(entries);
        root = restored;
        size = entries;
    }

    // ---- the tree ---------------------------------------------------------------------------------------------

    /** Builds a balanced tree from ascending entries in linear time. */
    private final class TreeBuilder {
        private final Source source;
        private byte @Nullable [] last;

        TreeBuilder(Source source) {
            this.source = source;
        }

        @Nullable
        Node tree(int entries) throws IOException {
            if (entries == 0) {
                return null;
            }
            Node left = tree(entries / 2);
            byte[] key = source.nextKey();
            if (last != null && Arrays.compareUnsigned(last, key) >= 0) {
                throw new IOException(
                        "keys do not ascend: one of " + last.length + " bytes, then one of " + key.length);
            }
            last = key;
            Node node = new Node(key, source.nextValue(), generation);
            node.left = left;
            node.right = tree(entries - 1 - entries / 2);
            node.measure();
            return node;
        }
    }

    private static int heightOf(@Nullable Node node) {
        return node == null ? 0 : node.height;
    }

    /** Returns the node, or a copy if a capture shares it. */
    private Node own(Node node) {
        if (node.generation == generation) {
            return node;
        }
        Node copy = new Node(node.key, node.value, generation);
        copy.left = node.left;
        copy.right = node.right;
        copy.height = node.height;
        return copy;
    }

    private Node with(@Nullable Node node, byte[] key, byte[] value) {
        if (node == null) {
            size++;
            return new Node(key, value, generation);
        }
        Node mine = own(node);
        int order = Arrays.compareUnsigned(key, mine.key);
        if (order == 0) {
            former = mine.value;
            mine.value = value;
            return mine;
        }
        if (order < 0) {
            mine.left = with(mine.left, key, value);
        } else {
            mine.right = with(mine.right, key, value);
        }
        return balanced(mine);
    }

    /** Returns the tree without the key, which must exist. */
    private @Nullable Node without(@Nullable Node node, byte[] key) {
        if (node == null) {
            throw new IllegalStateException("the key is not in the tree");
        }
        int order = Arrays.compareUnsigned(key, node.key);
        if (order == 0) {
            return joined(node.left, node.right);
        }
        Node mine = own(node);
        if (order < 0) {
            mine.left = without(mine.left, key);
        } else {
            mine.right = without(mine.right, key);
        }
        return balanced(mine);
    }

    private @Nullable Node joined(@Nullable Node left, @Nullable Node right) {
        if (left == null || right == null) {
            return left == null ? right : left;
        }
        Node first = right;
        while (first.left != null) {
            first = first.left;
        }
        Node top = new Node(first.key, first.value, generation);
        top.left = left;
        top.right = withoutFirst(right);
        return balanced(top);
    }

    private @Nullable Node withoutFirst(Node node) {
        if (node.left == null) {
            return node.right;
        }
        Node mine = own(node);
        mine.left = withoutFirst(node.left);
        return balanced(mine);
    }

    /** Rebalances a node whose subtrees differ in height by at most two. */
    private Node balanced(Node mine) {
        int lean = heightOf(mine.left) - heightOf(mine.right);
        if (lean > 1 && mine.left != null) {
            Node left = own(mine.left);
            mine.left = heightOf(left.left) < heightOf(left.right) ? rotateLeft(left) : left;
            return rotateRight(mine);
        }
        if (lean < -1 && mine.right != null) {
            Node right = own(mine.right);
            mine.right = heightOf(right.right) < heightOf(right.left) ? rotateRight(right) : right;
            return rotateLeft(mine);
        }
        mine.measure();
        return mine;
    }

    private Node rotateRight(Node mine) {
        if (mine.left == null) {
            throw new IllegalStateException("the node has no left child");
        }
        Node top = own(mine.left);
        mine.left = top.right;
        top.right = mine;
        mine.measure();
        top.measure();
        return top;
    }

    private Node rotateLeft(Node mine) {
        if (mine.right == null) {
            throw new IllegalStateException("the node has no right child");
        }
        Node top = own(mine.right);
        mine.right = top.left;
        top.left = mine;
        mine.measure();
        top.measure();
        return top;
    }
}
