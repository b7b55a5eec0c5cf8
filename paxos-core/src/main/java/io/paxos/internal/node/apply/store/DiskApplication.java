// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply.store;

import io.paxos.internal.node.apply.Application;
import io.paxos.internal.storage.DirectoryTree;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An application whose state lives in a store. The methods have the contracts of their namesakes in the API. A
 * directory is a path in {@link #tree}.
 */
public interface DiskApplication extends Application {
    /** Returns the directory that holds the stores. */
    DirectoryTree tree();

    void open(String directory) throws IOException;

    void commit(Map<Long, byte[]> metadata) throws IOException;

    byte @Nullable [] metadata(long key) throws IOException;

    void flush() throws IOException;

    void checkpoint(String emptyDirectory) throws IOException;

    /** Copies the last commit, on the applying thread. */
    void fork(String emptyDirectory) throws IOException;

    void close() throws IOException;
}
