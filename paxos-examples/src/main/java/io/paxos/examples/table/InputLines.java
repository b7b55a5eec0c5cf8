// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.internal.base.Checks.checkIo;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.base.PlainText;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Reads the lines of a file as editors and shells save it, with any line ends and a byte order mark. */
final class InputLines {
    /** Holds the largest row, also if each of its characters is escaped. */
    static final int LINE_CHARS_MAX = 2 << 20;

    /** Stands for malformed bytes. No well-formed input gives half of a pair. */
    private static final String MALFORMED = "\udc00";

    private final Reader reader;
    private final char[] buffer = new char[64 << 10];
    private int position;
    private int limit;
    private boolean followsReturn;
    private int number;

    /** Reads UTF-8, or UTF-16 with a byte order mark, as Windows PowerShell writes it. */
    InputLines(InputStream bytes) throws IOException {
        var in = new PushbackInputStream(bytes, 2);
        byte[] head = in.readNBytes(2);
        in.unread(head);
        String mark = HexFormat.of().formatHex(head);
        Charset charset = mark.equals("fffe") || mark.equals("feff") ? StandardCharsets.UTF_16 : UTF_8;
        this.reader = new InputStreamReader(
                in,
                charset.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith(MALFORMED));
    }

    static InputStream open(Path path) throws IOException {
        checkIo(Files.isReadable(path) && !Files.isDirectory(path), path + " is no readable file");
        return Files.newInputStream(path);
    }

    /** Returns the number of the last line that {@link #next} has begun. */
    int number() {
        return number;
    }

    /**
     * Returns the next line that is not blank, or null at the end.
     *
     * @throws IllegalArgumentException if the line is too long, or in another encoding
     */
    @Nullable
    String next() throws IOException {
        var line = new StringBuilder();
        while (readLine(line)) {
            String text = PlainText.trim(line.toString());
            checkArgument(text.indexOf(0) < 0 && UTF_8.newEncoder().canEncode(text), PlainText.NOT_UTF_8);
            if (!text.isEmpty()) {
                return text;
            }
            line.setLength(0);
        }
        return null;
    }

    private boolean readLine(StringBuilder line) throws IOException {
        number++;
        while (position < limit || fill()) {
            char next = buffer[position++];
            boolean endsEarlierLine = next == '\n' && followsReturn;
            followsReturn = next == '\r';
            if (followsReturn || (next == '\n' && !endsEarlierLine)) {
                return true;
            }
            if (!endsEarlierLine) {
                checkArgument(line.length() < LINE_CHARS_MAX, "it exceeds 2,097,152 characters; give each row a line");
                line.append(next);
            }
        }
        return !line.isEmpty();
    }

    private boolean fill() throws IOException {
        position = 0;
        limit = Math.max(0, reader.read(buffer));
        return limit > 0;
    }
}
