// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import io.paxos.internal.json.TypeOutline;
import java.util.List;
import java.util.Optional;

/**
 * One way in which a field is stored. A conversion begins a new form, and a compatible type joins the present one.
 *
 * @param types the {@linkplain TypeOutline#type types} of all builds that have written this form
 * @param constants the names of an enum, from all those builds. A number or a boolean has {@link #NULL} if a build
 *     allows that, and an object has the field that names its kind
 * @param fields the fields of an object, from all those builds
 */
public record FieldForm(List<String> types, List<String> constants, List<StoredField> fields) {
    public static final String NULL = "null";
    public static final FieldForm UNKNOWN = new FieldForm(List.of(), List.of(), List.of());

    boolean accepts(String type) {
        return types.stream().allMatch(stored -> TypeOutline.areCompatible(stored, type));
    }

    /** Returns whether a field inside this form has been renamed or converted. */
    boolean hasChanges() {
        return fields.stream()
                .anyMatch(field -> field.names().size() > 1
                        || field.forms().size() > 1
                        || field.forms().getFirst().hasChanges());
    }

    /** Returns the number of conversions of all fields inside this form. */
    public int countConversions() {
        return fields.stream()
                        .flatMap(field -> field.forms().stream())
                        .mapToInt(form -> 1 + form.countConversions())
                        .sum()
                - fields.size();
    }

    /** Returns the field that has or has had this name. */
    public Optional<StoredField> fieldNamed(String name) {
        return fields.stream().filter(field -> field.names().contains(name)).findFirst();
    }
}
