// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import static io.paxos.internal.base.Checks.checkArgument;

import java.util.List;

/**
 * A field in the catalog. A rename adds a name, and changes no row. So the builds with either name share the field.
 *
 * @param names all its names, oldest first. Rows have the first one
 * @param forms oldest first. A row has one of them, and {@link FieldStep#key} tells which
 */
public record StoredField(List<String> names, List<FieldForm> forms) {
    public StoredField {
        checkArgument(!names.isEmpty() && !forms.isEmpty(), "a field needs a name and a form");
    }
}
