// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.internal.model.Batch;
import io.paxos.internal.snapshot.StoreArchive;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.StorageFile;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Fuzzes the parsers of archives and of a store's metadata. */
final class StoreFuzzTest {
    static Stream<byte[]> inputs() {
        StoredSlot slot = new StoredSlot(7, 1, Batch.noOp(5).encode());
        ByteBuffer batch = ByteBuffer.allocate(slot.encodedLength());
        slot.encode(batch);
        byte[] archive = HexFormat.of().parseHex("0002612f0000000000000000" + "0003612f620000000000000001ff");
        return Stream.of(StoreHead.EMPTY.encode(), batch.array(), archive, new byte[0]);
    }

    @MethodSource("inputs")
    @FuzzTest(maxDuration = "3m")
    void inputIsReadAsItWasWrittenOrRefused(byte[] bytes) throws IOException {
        try {
            assertArrayEquals(bytes, StoreHead.decode(ByteBuffer.wrap(bytes)).encode());
        } catch (IOException refused) {
            assertNotNull(refused.getMessage());
        }
        try {
            StoredSlot slot = StoredSlot.decode(ByteBuffer.wrap(bytes));
            ByteBuffer encoded = ByteBuffer.allocate(slot.encodedLength());
            slot.encode(encoded);
            assertArrayEquals(Arrays.copyOf(bytes, slot.encodedLength()), encoded.array());
        } catch (IOException refused) {
            assertNotNull(refused.getMessage());
        }
        try {
            StoreArchive.unpack(new DataInputStream(new ByteArrayInputStream(bytes)), checkingTree(), "new");
        } catch (IOException refused) {
            assertTrue(refused instanceof EOFException || refused.getMessage().startsWith("store archive"));
        }
    }

    /** Returns a tree that stores nothing, and fails for a path outside the directory {@code new}. */
    private static DirectoryTree checkingTree() {
        StorageFile file = proxy(StorageFile.class, (proxy, method, arguments) -> {
            if (!method.getName().equals("write")) {
                return null;
            }
            ByteBuffer source = (ByteBuffer) arguments[0];
            int count = source.remaining();
            source.position(source.limit());
            return count;
        });
        return proxy(DirectoryTree.class, (proxy, method, arguments) -> {
            List<String> names = List.of(((String) arguments[0]).split("[/\\\\]", -1));
            assertTrue(names.get(0).equals("new") && !names.contains("..") && !names.contains(""), names::toString);
            return method.getName().equals("create") ? file : null;
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
