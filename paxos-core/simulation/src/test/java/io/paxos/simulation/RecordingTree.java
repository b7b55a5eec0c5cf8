// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.StorageFile;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;

/** Records the calls of a tree and of its files. It shows faults that have no effect on a simulated disk. */
public final class RecordingTree {
    private RecordingTree() {}

    /**
     * Returns a view of the tree that records its calls.
     *
     * @param calls receives the name and the first path of each call, such as {@code rename new}
     */
    public static DirectoryTree of(DirectoryTree tree, List<String> calls) {
        return recording(DirectoryTree.class, tree, "", calls);
    }

    private static <T> T recording(Class<T> type, T target, String ownPath, List<String> calls) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    String path = arguments != null && arguments[0] instanceof String first ? first : ownPath;
                    calls.add(method.getName() + " " + path);
                    try {
                        Object result = method.invoke(target, arguments);
                        return result instanceof StorageFile file
                                ? recording(StorageFile.class, file, path, calls)
                                : result;
                    } catch (InvocationTargetException failed) {
                        throw failed.getCause();
                    }
                }));
    }
}
