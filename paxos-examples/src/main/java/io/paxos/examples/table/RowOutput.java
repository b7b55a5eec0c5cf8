// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.internal.base.Checks.checkIo;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.Flushable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;

/** Writes lines as UTF-8. The encoding of the terminal could turn the characters of a row into question marks. */
final class RowOutput implements Flushable {
    private final OutputStream buffered;

    RowOutput(OutputStream target) {
        this.buffered = new BufferedOutputStream(
                new FilterOutputStream(target) {
                    @Override
                    public void write(byte[] bytes, int offset, int length) throws IOException {
                        target.write(bytes, offset, length);
                        checkIo(
                                !(target instanceof PrintStream stream && stream.checkError()),
                                "the output is closed or full");
                    }
                },
                64 << 10);
    }

    void println(String line) throws IOException {
        buffered.write(line.getBytes(UTF_8));
        buffered.write('\n');
    }

    @Override
    public void flush() throws IOException {
        buffered.flush();
    }

    /** Prints lines to standard output. */
    static void print(List<String> lines) throws IOException {
        var out = new RowOutput(System.out);
        for (String line : lines) {
            out.println(line);
        }
        out.flush();
    }
}
