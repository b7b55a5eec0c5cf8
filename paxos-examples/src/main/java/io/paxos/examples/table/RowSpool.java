// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.storage.PortableFiles;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The checked rows of an import, in a temporary file that only this user can read. Write all, and then read them. */
final class RowSpool implements Closeable {
    /** @param condition as {@link RowLines#parseCondition} returns it */
    record NumberedRow(int line, Write row, String condition) {}

    private final FileChannel file;
    private final DataOutputStream out;
    private int count;

    RowSpool() throws IOException {
        this.file = PortableFiles.open(
                Files.createTempFile("paxos-import-", ".rows"),
                Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE));
        this.out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file), 64 << 10));
    }

    int count() {
        return count;
    }

    void add(NumberedRow each) throws IOException {
        byte[] value = each.row.value();
        out.writeInt(each.line);
        out.writeInt(each.row.key().length);
        out.write(each.row.key());
        out.writeInt(value == null ? -1 : value.length);
        out.write(value == null ? new byte[0] : value);
        byte[] condition = each.condition.getBytes(UTF_8);
        out.writeInt(condition.length);
        out.write(condition);
        count++;
    }

    /** Passes the selected rows in their order, as lists of at most this size. */
    void forEachPage(int rowsMax, Predicate<NumberedRow> isSelected, Consumer<List<NumberedRow>> action)
            throws IOException {
        out.flush();
        var in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0)), 64 << 10));
        List<NumberedRow> page = new ArrayList<>();
        for (int left = count; left > 0; left--) {
            int line = in.readInt();
            byte[] key = in.readNBytes(in.readInt());
            int length = in.readInt();
            var row = new Write(key, length < 0 ? null : in.readNBytes(length));
            var each = new NumberedRow(line, row, new String(in.readNBytes(in.readInt()), UTF_8));
            if (isSelected.test(each)) {
                page.add(each);
            }
            if (page.size() == rowsMax || (left == 1 && !page.isEmpty())) {
                action.accept(List.copyOf(page));
                page.clear();
            }
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
