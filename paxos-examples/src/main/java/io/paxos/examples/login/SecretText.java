// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import static io.paxos.internal.base.Checks.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.transport.netty.internal.connect.SmallFiles;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Reads small files with secrets, as editors save them. No message shows the content. */
public final class SecretText {

    private static final int BYTES_MAX = 1 << 20;

    private SecretText() {}

    /** @throws IOException with a message that names the file and the reason */
    static byte[] read(Path file) throws IOException {
        return SmallFiles.read(file, BYTES_MAX);
    }

    /** Returns UTF-16 if the content begins with its byte order mark, and otherwise UTF-8. */
    public static Charset charsetOf(byte[] content) {
        int mark = content.length < 2
                ? 0
                : Short.toUnsignedInt(ByteBuffer.wrap(content).getShort());
        return mark == 0xfeff ? StandardCharsets.UTF_16BE : mark == 0xfffe ? StandardCharsets.UTF_16LE : UTF_8;
    }

    /** Returns the text without byte order marks. Files that were joined can have several. */
    public static String decode(byte[] content) {
        return new String(content, charsetOf(content)).replace("\ufeff", "");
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
        String password = decode(content).strip();
        checkArgument(!password.isEmpty() && password.lines().count() <= 1, "expected one line with the password");
        if (password.indexOf(0xfffd) >= 0 || password.indexOf(0) >= 0) {
            throw new IllegalArgumentException("the text is not UTF-8; save the file as UTF-8");
        }
        checkArgument(
                password.getBytes(UTF_8).length <= ClientMessage.Login.PASSWORD_BYTES_MAX,
                "the password is longer than " + ClientMessage.Login.PASSWORD_BYTES_MAX + " bytes");
        return password;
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
