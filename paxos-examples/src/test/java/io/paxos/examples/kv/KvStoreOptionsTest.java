// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.paxos.examples.cli.ParsedOptions;
import io.paxos.examples.kv.store.DiskKvStateMachine;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.examples.kv.store.StoreBound;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KvStoreOptionsTest {

    @TempDir
    Path data;

    @Test
    void existingStoreIsUsedWithoutTheOption() throws Exception {
        assertEquals(KvStateMachine.class, options().open(data, null).create().getClass());
        Files.createDirectory(data.resolve("store"));
        assertEquals(
                DiskKvStateMachine.class, options().open(data, null).create().getClass());
        assertEquals(
                KvStateMachine.class,
                options("--store=memory").open(data, null).create().getClass());
    }

    @Test
    void memoryIsRefusedOnADirectoryWithAStore() throws Exception {
        Files.createDirectories(data.resolve("store/current"));
        server("--store=memory").assertFailed(4, "holds this node's state on disk. Omit the option");
        assertFalse(Files.exists(data.resolve("identity")));
    }

    @Test
    void invalidValuesAreNamed() {
        server("--store=ssd").assertFailed(2, "expected memory or disk, but got 'ssd'");
        server("--store-cache-bytes=1").assertFailed(2, "--store-cache-bytes");
        server("--store-bytes-max=0").assertFailed(2, "--store-bytes-max");
    }

    @Test
    void defaultsFollowTheMedium() throws Exception {
        Path absent = data.resolve("a/b");
        assertEquals(64 << 20, options().snapshotEveryBytes(absent, false));
        assertEquals(16 << 20, options("--store=disk").snapshotEveryBytes(absent, false));
        assertEquals(StoreBound.ofThisHeap(), options().bound(absent));
        assertEquals(
                new StoreBound(Files.getFileStore(data).getTotalSpace() / 3),
                options("--store=disk").bound(absent));
        assertEquals(
                new StoreBound(7),
                options("--store=disk", "--store-bytes-max=7").bound(absent));
    }

    private static KvStoreOptions options(String... arguments) {
        return ParsedOptions.of(new KvStoreOptions(), arguments);
    }

    private CommandRun server(String option) {
        int[] ports = KvCluster.freePorts(2);
        return CommandRun.of(
                "server",
                "--id=n1",
                "--cluster=n1=127.0.0.1:" + ports[0],
                "--port=" + ports[1],
                "--data=" + data,
                option);
    }
}
