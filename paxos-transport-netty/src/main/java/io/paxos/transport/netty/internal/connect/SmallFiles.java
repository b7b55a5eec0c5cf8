// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import static io.paxos.internal.base.Checks.checkIo;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Reads files that an operator supplies, such as certificates and passwords. */
public final class SmallFiles {
    private static final Pattern EXTENSION = Pattern.compile("\\.[a-z][a-z0-9]{0,9}$");

    /** A cluster's secret or its public part. */
    private static final Pattern SECRET = Pattern.compile("paxos-(secret|public)-[\\w-]{100}");

    private SmallFiles() {}

    /** Returns the whole content. The message of a failure begins with the file's name, unless that may be a secret. */
    public static byte[] read(Path file, int bytesMax) throws IOException {
        checkIo(
                Files.exists(file) || looksLikeAName(file),
                "no such file; expected the name of a file, and not its content");
        checkIo(!Files.notExists(file), file + ": no such file");
        checkIo(Files.isReadable(file), file + ": permission denied");
        checkIo(!Files.isDirectory(file), file + ": is a directory");
        byte[] content;
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(bytesMax + 1);
        } catch (IOException failed) {
            throw new IOException(file + ": " + FailureText.of(failed), failed);
        }
        checkIo(content.length <= bytesMax, file + ": is larger than " + bytesMax + " bytes");
        return content;
    }

    /** An operator may give a password or a secret in place of its file. No message must then quote it. */
    private static boolean looksLikeAName(Path file) {
        if (SECRET.matcher(file.toString()).find()) {
            return false;
        }
        Path top = file.getNameCount() > 1 ? file.subpath(0, 1) : null;
        return EXTENSION.matcher(file.toString()).find()
                || (top != null
                        && Files.isDirectory(file.isAbsolute() ? file.getRoot().resolve(top) : top));
    }
}
