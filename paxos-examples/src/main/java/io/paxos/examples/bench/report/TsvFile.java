// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.report;

import io.paxos.examples.bench.CreatedDirectories;
import io.paxos.internal.base.PlainText;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** Writes a tab-separated file. It flushes each line, so that earlier results survive a failure. */
public final class TsvFile implements AutoCloseable {

    private final Path file;
    private final BufferedWriter out;
    private final CreatedDirectories parents = new CreatedDirectories();
    private int rows;

    /** Creates or replaces the file, and creates missing directories. */
    public TsvFile(Path file) throws IOException {
        this.file = file;
        try {
            parents.create(Objects.requireNonNullElse(file.getParent(), Path.of(".")));
            out = Files.newBufferedWriter(file, StandardCharsets.UTF_8);
        } catch (IOException e) {
            parents.deleteEmpty();
            throw new IOException("--out: " + file + " cannot be written: " + e, e);
        }
    }

    /** Writes a line that begins with {@code #}. */
    public void writeComment(String text) throws IOException {
        write("# " + oneLine(text));
    }

    public void writeRow(List<String> cells) throws IOException {
        write(String.join("\t", cells.stream().map(TsvFile::oneLine).toList()));
        rows++;
    }

    private void write(String line) throws IOException {
        out.write(line);
        out.write('\n');
        out.flush();
    }

    private static String oneLine(String text) {
        return PlainText.oneLine(text);
    }

    /** Deletes the file and the directories that were created for it, unless a row follows the header. */
    public void deleteIfWithoutResults() throws IOException {
        if (rows <= 1) {
            out.close();
            Files.deleteIfExists(file);
            parents.deleteEmpty();
        }
    }

    public Path file() {
        return file;
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
