// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * A {@link StorageFile} on a real file system.
 *
 * <p>A {@link FileChannel} closes itself when an interrupted thread uses it, and application code may leave a thread
 * interrupted. Each operation therefore clears the interrupt status and restores it afterwards.
 */
public record ChannelFile(FileChannel channel) implements StorageFile {

    @Override
    public int write(ByteBuffer source, long position) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            return channel.write(source, position);
        } finally {
            restoreInterrupt(interrupted);
        }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            return channel.read(target, position);
        } finally {
            restoreInterrupt(interrupted);
        }
    }

    @Override
    public long size() throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            return channel.size();
        } finally {
            restoreInterrupt(interrupted);
        }
    }

    @Override
    public void force() throws IOException {
        force(false);
    }

    void force(boolean allMetadata) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            channel.force(allMetadata);
        } finally {
            restoreInterrupt(interrupted);
        }
    }

    private static void restoreInterrupt(boolean interrupted) {
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
