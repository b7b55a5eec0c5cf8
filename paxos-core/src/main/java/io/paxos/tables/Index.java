// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.json.JsonSlice;
import io.paxos.internal.json.TypeOutline;
import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.internal.tables.catalog.Catalog;
import io.paxos.internal.tables.catalog.FieldDefaults;
import io.paxos.internal.tables.catalog.IndexDefinition;
import io.paxos.internal.tables.catalog.IndexKind;
import io.paxos.internal.tables.catalog.IndexPart;
import io.paxos.internal.tables.catalog.SchemaFit;
import io.paxos.internal.tables.catalog.TextRule;
import io.paxos.internal.tables.state.TableLimits;
import java.io.ByteArrayOutputStream;
import java.time.temporal.Temporal;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Orders the rows of a table by some of their fields. {@link Table#index} and {@link Table#unique} declare one, and
 * {@link Rows#scan(Index)} reads it. Keep it in a constant next to its table.
 *
 * <p>The cluster stores the declaration. Every writer then maintains the index, also a build that does not declare it.
 * It stays until {@link Tables#dropIndex}. See {@code docs/one-log/indexes.md}.
 *
 * @param <K> the type of the table's keys
 * @param <V> the type of its values
 */
public final class Index<K, V> {
    final Table<K, V> table;
    final List<String> fields;

    final boolean isUnique;
    private final List<TypeOutline> types;
    private final List<IndexKind> kinds;
    private final String description;

    /** Found at the first use, because the record's class may still be initializing during the declaration. */
    private volatile @Nullable List<ProbedField> probed;

    /** What the constructor does to one field. */
    private record ProbedField(FieldDefaults defaults, List<TextRule> rules) {}

    Index(Table<K, V> table, boolean isUnique, List<String> fields) {
        AllowedRange.require("fields of an index", fields.size(), 1, IndexDefinition.PARTS_MAX);
        this.table = table;
        this.fields = fields;
        this.isUnique = isUnique;
        this.description = Catalog.describe(table.name(), isUnique, fields);
        this.types = fields.stream().map(this::typeOf).toList();
        this.kinds = types.stream()
                .map(type -> IndexKind.of(type.type()).orElseThrow())
                .toList();
    }

    private TypeOutline typeOf(String path) {
        TypeOutline row = table.json().outline();
        TypeOutline field = row.find(path)
                .orElseThrow(() ->
                        new IllegalArgumentException(description + " names no stored field " + path + "; the row has "
                                + row.fields().stream()
                                        .map(TypeOutline.NamedField::name)
                                        .toList()));
        boolean isSingle = row.type().equals(TypeOutline.OBJECT);
        for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
            isSingle &= row.find(path.substring(0, dot)).stream()
                    .allMatch(outer -> outer.type().equals(TypeOutline.OBJECT));
        }
        checkArgument(isSingle, description + " cannot hold " + path + ", which is inside a list or a map");
        checkArgument(
                IndexKind.of(field.type()).isPresent(),
                description + " cannot hold " + path + ", whose type is " + field.type()
                        + "; use a text, enum, number, boolean, UUID, instant or date");
        return field;
    }

    private List<ProbedField> probed() {
        List<ProbedField> known = probed;
        if (known == null) {
            known = IntStream.range(0, fields.size()).mapToObj(this::probe).toList();
            probed = known;
        }
        return known;
    }

    private ProbedField probe(int field) {
        String path = fields.get(field);
        boolean isText = types.get(field).type().equals(TypeOutline.TEXT);
        return new ProbedField(
                FieldDefaults.of(table.json(), path, kinds.get(field)),
                isText ? TextRule.of(table.json(), path) : List.of());
    }

    IndexDefinition definitionIn(SchemaFit schema) {
        return new IndexDefinition(
                isUnique,
                IntStream.range(0, fields.size())
                        .mapToObj(i -> new IndexPart(
                                schema.stepsOf(fields.get(i)),
                                kinds.get(i),
                                probed().get(i).defaults,
                                probed().get(i).rules))
                        .toList());
    }

    boolean isUnique() {
        return isUnique;
    }

    /** Encodes the values of the first fields, as they are encoded from the JSON of a row. */
    byte[] encodePrefix(List<? extends @Nullable Object> values) {
        checkArgument(values.size() <= fields.size(), "a scan has more values than " + description + " has fields");
        var bytes = new ByteArrayOutputStream();
        for (int i = 0; i < values.size(); i++) {
            List<String> constants = types.get(i).constants();
            try {
                JsonSlice value = JsonSlice.of(table.json().writePart(values.get(i)));
                // A time and a misspelled constant are texts too, and would silently match wrong rows.
                checkArgument(kinds.get(i) != IndexKind.TEXT || !(values.get(i) instanceof Temporal), "it is a time");
                checkArgument(
                        constants.isEmpty() || value.isNull() || constants.contains(value.content()),
                        "it is none of the constants");
                kinds.get(i).write(value, bytes);
            } catch (IllegalArgumentException other) {
                throw new IllegalArgumentException(
                        "expected the type " + types.get(i).type() + " for " + fields.get(i) + " in " + description,
                        other);
            }
        }
        return CallFailures.requireSize("the bound of a scan", bytes.toByteArray(), TableLimits.KEY_BYTES_MAX);
    }

    @Override
    public String toString() {
        return description;
    }
}
