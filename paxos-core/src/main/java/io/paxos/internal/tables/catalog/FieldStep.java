// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import io.paxos.internal.json.JsonSlice;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One form of one field, as a part of a path.
 *
 * @param name the first name of the field
 * @param form its place among the field's forms
 */
public record FieldStep(String name, int form) {
    /** Returns the name in a row. Each form has its own, because one number can mean cents or euros. */
    String key() {
        return form == 0 ? name : name + "@" + (form + 1);
    }

    /** Returns this form's value in an object, or null. Refuses an object that has an earlier form. */
    @Nullable
    JsonSlice valueIn(Map<String, JsonSlice> members) {
        for (int earlier = 0; earlier < form; earlier++) {
            JsonSlice unconverted = members.get(new FieldStep(name, earlier).key());
            if (unconverted != null && !unconverted.isNull()) {
                throw new IllegalArgumentException("the field " + name + " has its type from before a conversion");
            }
        }
        return members.get(key());
    }
}
