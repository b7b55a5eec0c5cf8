// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import static io.paxos.internal.base.Checks.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.base.PlainText;
import io.paxos.internal.storage.PortableFiles;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.connect.SmallFiles;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Reads and creates small files with secrets. No message shows the content. */
public final class SecretText {

    private static final int BYTES_MAX = 1 << 20;

    private SecretText() {}

    /** @throws IOException with a message that names the file and the reason */
    static byte[] read(Path file) throws IOException {
        return SmallFiles.read(file, BYTES_MAX);
    }

    /**
     * Returns the only line of a file, without the blanks around it.
     *
     * @throws IOException if the file is unreadable, or holds anything else
     */
    static String readPassword(Path file) throws IOException {
        try {
            return passwordOf(read(file));
        } catch (IllegalArgumentException invalid) {
            throw new IOException(file + ": " + invalid.getMessage(), invalid);
        }
    }

    static String passwordOf(byte[] content) {
        String password = PlainText.trim(PlainText.decode(content));
        checkArgument(!password.isEmpty() && password.lines().count() <= 1, "expected one line with the password");
        checkArgument(PlainText.isDecoded(password), PlainText.NOT_UTF_8);
        checkArgument(
                password.getBytes(UTF_8).length <= ClientMessage.Login.PASSWORD_BYTES_MAX,
                "the password is longer than " + ClientMessage.Login.PASSWORD_BYTES_MAX + " bytes");
        return password;
    }

    /**
     * Creates a file that only its owner may read. It never replaces a file.
     *
     * @param adviceIfExists the end of the message if the file exists
     */
    public static void create(Path file, String text, String adviceIfExists) throws IOException {
        try {
            Files.createFile(file, ownerOnly(file));
        } catch (FileAlreadyExistsException exists) {
            throw new IOException(file + ": exists already; " + adviceIfExists, exists);
        } catch (IOException failed) {
            throw cannotWrite(file, failed);
        }
        try {
            Files.writeString(file, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        } catch (IOException failed) {
            PortableFiles.deleteIfExists(file);
            throw cannotWrite(file, failed);
        }
    }

    static IOException cannotWrite(Path file, IOException cause) {
        return new IOException("cannot write " + file + ": " + FailureText.of(cause), cause);
    }

    /** Returns the attributes of a new file that only its owner may read and write. */
    public static FileAttribute<?>[] ownerOnly(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
                }
                : new FileAttribute<?>[0];
    }
}
