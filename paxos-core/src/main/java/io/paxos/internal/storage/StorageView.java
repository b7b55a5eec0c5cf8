// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A view of another storage. It forwards the questions that open no file. */
public abstract class StorageView implements Storage {
    final Storage storage;

    StorageView(Storage storage) {
        this.storage = storage;
    }

    @Override
    public List<String> list() throws IOException {
        return storage.list();
    }

    @Override
    public @Nullable FileStatus status(String name) throws IOException {
        return storage.status(name);
    }

    @Override
    public boolean isLocked(String name) throws IOException {
        return storage.isLocked(name);
    }

    @Override
    public @Nullable Storage sibling(String name) throws IOException {
        return storage.sibling(name);
    }

    @Override
    public String toString() {
        return storage.toString();
    }
}
