// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import io.paxos.internal.json.JsonSlice;
import io.paxos.internal.json.TypeOutline;
import io.paxos.internal.tables.catalog.FieldForm;
import java.util.List;

/** Reads from the schema how an object names its kind, such as the record of a sealed interface. */
final class RowKinds {
    private RowKinds() {}

    static List<String> kindOf(JsonSlice object, FieldForm form) {
        return object.members().entrySet().stream()
                .filter(member -> namesKind(member.getKey(), member.getValue(), form))
                .map(member -> member.getValue().content())
                .toList();
    }

    static boolean namesKind(String name, JsonSlice value, FieldForm object) {
        boolean isScalar = !value.isNull() && !value.isObject() && !value.isArray();
        return isScalar && object.constants().contains(name);
    }

    /** A kind that is an enum is stored as its name and its constant. */
    static boolean isEnumKind(JsonSlice value, FieldForm form) {
        if (!value.isArray()
                || value.elements().size() != 2
                || !value.elements().getFirst().isText()) {
            return false;
        }
        String kind = value.elements().getFirst().content();
        JsonSlice constant = value.elements().getLast();
        return form.constants().contains(TypeOutline.enumKind(TypeOutline.ANY_NAME, TypeOutline.ANY_NAME))
                || form.constants().contains(TypeOutline.enumKind(kind, TypeOutline.ANY_NAME))
                || (constant.isText() && form.constants().contains(TypeOutline.enumKind(kind, constant.content())));
    }

    /** Returns whether the object has a kind that the schema allows, or needs none. */
    static boolean hasValidKind(JsonSlice object, FieldForm form) {
        List<String> named = kindOf(object, form);
        return named.isEmpty()
                ? kindFieldsOf(form).isEmpty() || form.constants().contains(TypeOutline.NO_KIND)
                : isOpen(form) || kindsOf(form).containsAll(named);
    }

    /** Returns whether some build has had kinds that the schema does not list. */
    static boolean isOpen(FieldForm form) {
        return kindsOf(form).contains(TypeOutline.ANY_NAME);
    }

    static List<String> kindFieldsOf(FieldForm object) {
        return object.constants().stream()
                .filter(name -> !name.startsWith(TypeOutline.KIND) && !name.startsWith(TypeOutline.ENUM_KIND))
                .toList();
    }

    static List<String> kindsOf(FieldForm form) {
        return form.constants().stream()
                .filter(constant -> constant.startsWith(TypeOutline.KIND) && !constant.equals(TypeOutline.NO_KIND))
                .map(constant -> constant.substring(TypeOutline.KIND.length()))
                .toList();
    }
}
