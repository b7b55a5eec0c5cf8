// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.json.JsonSlice;
import io.paxos.internal.json.TypeOutline;
import io.paxos.internal.tables.catalog.Catalog;
import io.paxos.internal.tables.catalog.FieldForm;
import io.paxos.internal.tables.catalog.StoredField;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks that the value of {@code table put} omits no field. All rows are in their stored form. */
final class WholeRow {
    private WholeRow() {}

    /** Refuses a new row that omits a field, because the application would read null or 0 there. */
    static void requireFieldsOfSchema(JsonSlice stored, Catalog catalog) {
        List<String> missing = new ArrayList<>();
        addOmitted(stored, catalog.row(), "", "", catalog.retired(), missing);
        checkArgument(missing.isEmpty(), "the new row lacks the fields " + missing + "; give each a value, or null");
    }

    /** The schema does not state which fields belong to which kind, so an object with several kinds passes. */
    private static void addOmitted(
            JsonSlice object, FieldForm form, String stored, String shown, List<String> retired, List<String> missing) {
        if (!object.isObject()
                || !form.types().contains(TypeOutline.OBJECT)
                || RowKinds.isOpen(form)
                || RowKinds.kindsOf(form).size() > 1) {
            return;
        }
        for (StoredField field : form.fields()) {
            String base = field.names().getFirst();
            String name = object.members().keySet().stream()
                    .filter(given -> RowText.baseOf(given).equals(base))
                    .findFirst()
                    .orElse(null);
            if (name == null && !retired.contains(stored + base)) {
                missing.add(shown + RowText.shownName(field));
            } else if (name != null && name.equals(base + RowText.suffixOf(field))) {
                JsonSlice inner = Objects.requireNonNull(object.members().get(name));
                addOmitted(
                        inner,
                        field.forms().getLast(),
                        stored + name + ".",
                        shown + RowText.shownName(field) + ".",
                        retired,
                        missing);
            }
        }
    }

    /** Refuses a part of a row, because its missing fields would be lost. */
    static void requireFieldsOfPresent(JsonSlice next, JsonSlice present, Catalog catalog) {
        List<String> missing = new ArrayList<>();
        addMissing(next, present, catalog.row(), "", "", catalog.retired(), missing);
        checkArgument(
                missing.isEmpty(),
                "put replaces the whole row, but the value lacks the fields " + missing
                        + "; add them, or name the new kind if an object changes its kind");
    }

    private static boolean changesKind(List<String> present, List<String> next, FieldForm form) {
        boolean hasOneKind = !RowKinds.isOpen(form) && RowKinds.kindsOf(form).size() == 1;
        return !next.isEmpty() && !next.equals(present) && !hasOneKind;
    }

    /** @param stored the path of both objects in the stored names, with a final dot unless they are rows */
    private static void addMissing(
            JsonSlice next,
            JsonSlice present,
            FieldForm form,
            String stored,
            String shown,
            List<String> retired,
            List<String> missing) {
        if (!next.isObject()
                || !present.isObject()
                || !form.types().contains(TypeOutline.OBJECT)
                || changesKind(RowKinds.kindOf(present, form), RowKinds.kindOf(next, form), form)) {
            return;
        }
        Map<String, JsonSlice> given = next.members();
        Set<String> givenFields = given.keySet().stream().map(RowText::baseOf).collect(Collectors.toSet());
        present.members().forEach((name, value) -> {
            StoredField field = form.fieldNamed(RowText.baseOf(name)).orElse(null);
            JsonSlice replacement = given.get(name);
            if (field == null || retired.contains(stored + RowText.baseOf(name))) {
                return;
            }
            if (!givenFields.contains(RowText.baseOf(name))) {
                missing.add(shown + RowText.shownName(field));
            } else if (replacement != null) {
                String path = shown + RowText.shownName(field) + ".";
                addMissing(replacement, value, field.forms().getLast(), stored + name + ".", path, retired, missing);
            }
        });
    }
}
