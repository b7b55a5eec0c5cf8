// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.tables.state.RowKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What the cluster knows about one table. It suffices to read the rows and to maintain the indexes, without a class of
 * the application.
 *
 * @param names all names that lead to the table. The first one gives the prefix of its rows
 * @param name the present name
 * @param isDropping whether its rows are being deleted
 * @param keyConstants the constants of the enums in the key, from all builds. Each follows its component's path
 * @param row the fields of the rows
 * @param retired see {@link RetiredNames}
 */
public record Catalog(
        List<String> names,
        String name,
        boolean isDropping,
        List<String> keyConstants,
        FieldForm row,
        List<String> retired,
        List<StoredIndex> indexes) {
    /** Maximum number of indexes that the writers of a table maintain. */
    public static final int INDEXES_MAX = 16;

    private static final int IDS = 256;

    public Catalog {
        checkArgument(!names.isEmpty(), "a table needs a name");
    }

    /** Returns a catalog that knows nothing. Under another name, it leads to the table with this first name. */
    public static Catalog empty(String name) {
        return new Catalog(List.of(name), name, false, List.of(), FieldForm.UNKNOWN, List.of(), List.of());
    }

    /** Returns the prefix of the rows. */
    public byte[] prefix() {
        return RowKeys.prefixOf(names.getFirst());
    }

    public Catalog renamedTo(String newName) {
        return new Catalog(union(names, List.of(newName)), newName, isDropping, keyConstants, row, retired, indexes);
    }

    public Catalog dropping() {
        return new Catalog(names, name, true, keyConstants, row, retired, indexes);
    }

    /**
     * Adds the constants of a build's key.
     *
     * @throws IllegalArgumentException if an enum lacks a stored constant and has a new one, as after a rename
     */
    public Catalog withKeyConstants(List<String> ofCode) {
        for (String added : ofCode) {
            String path = added.substring(0, added.lastIndexOf('.') + 1);
            List<String> missing = keyConstants.contains(added)
                    ? List.of()
                    : keyConstants.stream()
                            .filter(known -> known.startsWith(path) && !ofCode.contains(known))
                            .toList();
            checkArgument(
                    missing.isEmpty(),
                    "the key lacks the stored constants " + missing + ", and has the new constant " + added
                            + ". A constant of a key cannot be renamed; keep the stored ones in the enum");
        }
        return new Catalog(names, name, isDropping, union(keyConstants, ofCode), row, retired, indexes);
    }

    /** An index on a field ends with that field's conversion, because new code cannot compute its old values. */
    Catalog withFields(FieldForm newRow, List<String> newRetired) {
        var changed = new Catalog(names, name, isDropping, keyConstants, newRow, newRetired, indexes);
        return changed.withState(index -> changed.isSuperseded(index.definition()), StoredIndex.State.DROPPING);
    }

    public Catalog withState(Predicate<StoredIndex> isAffected, StoredIndex.State state) {
        return withIndexes(indexes.stream()
                .map(index -> isAffected.test(index) ? new StoredIndex(index.id(), state, index.definition()) : index)
                .toList());
    }

    /** Adds an index, or throws an {@link IllegalArgumentException} if the table has its maximum. */
    public Catalog withIndex(IndexDefinition definition, StoredIndex.State state) {
        checkArgument(
                indexes.stream().filter(StoredIndex::isMaintained).count() < INDEXES_MAX && indexes.size() < IDS,
                "a table may have at most " + INDEXES_MAX + " indexes; call Tables.dropIndex for an unused one");
        int id = IntStream.range(0, IDS)
                .filter(free -> indexes.stream().noneMatch(index -> index.id() == free))
                .findFirst()
                .orElseThrow();
        return withIndexes(union(indexes, List.of(new StoredIndex(id, state, definition))));
    }

    public Catalog without(StoredIndex removed) {
        return withIndexes(
                indexes.stream().filter(index -> !index.equals(removed)).toList());
    }

    private Catalog withIndexes(List<StoredIndex> newIndexes) {
        return new Catalog(names, name, isDropping, keyConstants, row, retired, newIndexes);
    }

    /** Returns the index that writers maintain for this definition. */
    public Optional<StoredIndex> indexOf(IndexDefinition definition) {
        return indexes.stream()
                .filter(index -> index.isMaintained() && index.definition().equals(definition))
                .findFirst();
    }

    /** Returns whether a field of the index has been converted since. */
    public boolean isSuperseded(IndexDefinition index) {
        for (IndexPart part : index.parts()) {
            List<StoredField> fields = fieldsOn(part.path());
            for (int i = 0; i < fields.size(); i++) {
                if (part.path().get(i).form() < fields.get(i).forms().size() - 1) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether the index has these fields, by their present or former names. */
    public boolean hasFields(IndexDefinition index, List<String> paths) {
        return paths.size() == index.parts().size()
                && IntStream.range(0, paths.size())
                        .allMatch(i -> isPathOf(fieldsOn(index.parts().get(i).path()), paths.get(i)));
    }

    private static boolean isPathOf(List<StoredField> fields, String path) {
        if (fields.size() <= 1) {
            return fields.size() == 1 && fields.getFirst().names().contains(path);
        }
        return fields.getFirst().names().stream()
                .anyMatch(first -> path.startsWith(first + ".")
                        && isPathOf(fields.subList(1, fields.size()), path.substring(first.length() + 1)));
    }

    /** Names an index for a message. */
    public String describe(IndexDefinition index) {
        return describe(
                name,
                index.isUnique(),
                index.parts().stream()
                        .map(part -> fieldsOn(part.path()).stream()
                                .map(field -> field.names().getLast())
                                .collect(Collectors.joining(".")))
                        .toList());
    }

    public static String describe(String table, boolean isUnique, List<String> fields) {
        return (isUnique ? "the unique index of " : "the index of ") + table + " on " + String.join(", ", fields);
    }

    private List<StoredField> fieldsOn(List<FieldStep> path) {
        List<StoredField> fields = new ArrayList<>();
        FieldForm form = row;
        for (FieldStep step : path) {
            StoredField field = form.fieldNamed(step.name()).orElse(null);
            if (field == null || step.form() >= field.forms().size()) {
                break;
            }
            fields.add(field);
            form = field.forms().get(step.form());
        }
        return fields;
    }

    static <T> List<T> union(Collection<T> first, Collection<T> more) {
        return Stream.concat(first.stream(), more.stream()).distinct().toList();
    }
}
