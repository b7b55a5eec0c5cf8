// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.tables.state.RowKeys;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Encodes and decodes a {@link Catalog}. {@code docs/reference/tables-format.md} has the layout. */
public final class CatalogCodec {
    private static final int FORMAT = 1;
    private static final int DEPTH_MAX = 32;
    private static final int COUNT_MAX = 65_535;

    private interface ItemWriter<T> {
        void write(T item) throws IOException;
    }

    private interface ItemReader<T> {
        T read() throws IOException;
    }

    private CatalogCodec() {}

    public static byte[] encode(Catalog catalog) {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            out.writeByte(FORMAT);
            out.write(catalog.prefix(), 1, RowKeys.PREFIX_BYTES - 1);
            writeAll(out, catalog.names(), out::writeUTF);
            out.writeUTF(catalog.name());
            out.writeBoolean(catalog.isDropping());
            writeAll(out, catalog.keyConstants(), out::writeUTF);
            writeForm(out, catalog.row());
            writeAll(out, catalog.retired(), out::writeUTF);
            writeAll(out, catalog.indexes(), index -> writeIndex(out, index));
        } catch (IOException tooLong) {
            throw new IllegalArgumentException("a name is too long for the catalog of " + catalog.name(), tooLong);
        }
        return bytes.toByteArray();
    }

    private static void writeForm(DataOutputStream out, FieldForm form) throws IOException {
        writeAll(out, form.types(), out::writeUTF);
        writeAll(out, form.constants(), out::writeUTF);
        writeAll(out, form.fields(), field -> {
            writeAll(out, field.names(), out::writeUTF);
            writeAll(out, field.forms(), inner -> writeForm(out, inner));
        });
    }

    private static void writeIndex(DataOutputStream out, StoredIndex index) throws IOException {
        out.writeByte(index.id());
        out.writeUTF(index.state().name());
        out.writeBoolean(index.definition().isUnique());
        writeAll(out, index.definition().parts(), part -> {
            writeAll(out, part.path(), step -> {
                out.writeUTF(step.name());
                out.writeShort(step.form());
            });
            out.writeUTF(part.kind().name());
            out.writeUTF(part.defaults().ifMissing());
            out.writeUTF(part.defaults().ifNull());
            writeAll(out, part.rules(), rule -> out.writeUTF(rule.name()));
        });
    }

    private static <T> void writeAll(DataOutputStream out, List<T> items, ItemWriter<T> writer) throws IOException {
        out.writeShort((int) AllowedRange.require("items of a catalog", items.size(), 0, COUNT_MAX));
        for (T item : items) {
            writer.write(item);
        }
    }

    /** Throws an {@link IllegalArgumentException} if the bytes are malformed, or have a newer format. */
    public static Catalog decode(byte[] bytes) {
        try (var in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            int format = in.readUnsignedByte();
            checkArgument(format == FORMAT, "the catalog has the format " + format + "; upgrade the library");
            in.skipNBytes(RowKeys.PREFIX_BYTES - 1);
            var catalog = new Catalog(
                    readAll(in, in::readUTF),
                    in.readUTF(),
                    in.readBoolean(),
                    readAll(in, in::readUTF),
                    readForm(in, 0),
                    readAll(in, in::readUTF),
                    readAll(in, () -> readIndex(in)));
            checkArgument(Arrays.equals(bytes, encode(catalog)), "the catalog is malformed");
            return catalog;
        } catch (IOException malformed) {
            throw new IllegalArgumentException("the catalog is malformed", malformed);
        }
    }

    private static FieldForm readForm(DataInputStream in, int depth) throws IOException {
        AllowedRange.require("depth of a catalog", depth, 0, DEPTH_MAX);
        return new FieldForm(
                readAll(in, in::readUTF),
                readAll(in, in::readUTF),
                readAll(
                        in,
                        () -> new StoredField(readAll(in, in::readUTF), readAll(in, () -> readForm(in, depth + 1)))));
    }

    private static StoredIndex readIndex(DataInputStream in) throws IOException {
        return new StoredIndex(
                in.readUnsignedByte(),
                StoredIndex.State.valueOf(in.readUTF()),
                new IndexDefinition(in.readBoolean(), readAll(in, () -> readPart(in))));
    }

    private static IndexPart readPart(DataInputStream in) throws IOException {
        return new IndexPart(
                readAll(in, () -> new FieldStep(in.readUTF(), in.readUnsignedShort())),
                IndexKind.valueOf(in.readUTF()),
                new FieldDefaults(in.readUTF(), in.readUTF()),
                readAll(in, () -> TextRule.valueOf(in.readUTF())));
    }

    private static <T> List<T> readAll(DataInputStream in, ItemReader<T> reader) throws IOException {
        List<T> items = new ArrayList<>();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            items.add(reader.read());
        }
        return List.copyOf(items);
    }
}
