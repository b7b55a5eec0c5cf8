// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.json.JsonSlice;
import io.paxos.internal.json.ScalarTexts;
import io.paxos.internal.json.TypeOutline;
import io.paxos.internal.tables.catalog.FieldForm;
import io.paxos.internal.tables.catalog.StoredField;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Translates the JSON of a row between its stored form and the one that an operator sees, which has the present names
 * of renamed fields. A converted field keeps its suffix, such as {@code due@2}, because that gives its meaning.
 */
final class RowText {
    private static final Pattern CONVERTED = Pattern.compile("(.+)@([2-9]|[1-9][0-9]{1,3})");

    private enum Direction {
        TO_SHOWN,
        TO_STORED,
        TO_STORED_UNCHECKED
    }

    private final Direction direction;
    private final StringBuilder out = new StringBuilder();

    private RowText(Direction direction) {
        this.direction = direction;
    }

    /** @throws IllegalArgumentException if the row is not JSON */
    static String show(JsonSlice stored, FieldForm row) {
        return new RowText(Direction.TO_SHOWN).translate(stored, row);
    }

    /** @throws IllegalArgumentException if the value does not fit the schema. The message names the field */
    static String store(JsonSlice shown, FieldForm row, boolean checksSchema) {
        return new RowText(checksSchema ? Direction.TO_STORED : Direction.TO_STORED_UNCHECKED).translate(shown, row);
    }

    static String baseOf(String name) {
        return name.indexOf('@') < 0 ? name : CONVERTED.matcher(name).replaceFirst("$1");
    }

    private String translate(JsonSlice value, FieldForm row) {
        append(value, row, row.types(), "", 0);
        return out.toString();
    }

    /** @param types those of the form, without the lists and maps that surround this value */
    private void append(JsonSlice value, FieldForm form, List<String> types, String path, int depth) {
        checkArgument(depth < JsonTexts.DEPTH_MAX, "the value is nested too deeply");
        List<String> elements = inside(types, TypeOutline.LIST);
        List<String> entries = inside(types, TypeOutline.MAP);
        if (value.isArray() && !elements.isEmpty()) {
            JsonTexts.appendElements(out, value, element -> append(element, form, elements, path, depth + 1));
        } else if (value.isObject() && !entries.isEmpty()) {
            JsonTexts.appendMembers(out, value, (name, member) -> {
                JsonTexts.appendName(out, name);
                append(member, form, entries, path, depth + 1);
            });
        } else if (value.isObject() && types.contains(TypeOutline.OBJECT)) {
            requireKind(value, form, path);
            requireEachFieldOnce(value, form, path);
            JsonTexts.appendMembers(out, value, (name, member) -> appendField(name, member, form, path, depth + 1));
        } else {
            JsonTexts.append(out, value, depth);
            if (direction == Direction.TO_STORED && !types.isEmpty()) {
                requireType(value, form, types, path);
            }
        }
    }

    private static List<String> inside(List<String> types, String container) {
        List<String> inner = List.of();
        for (String type : types) {
            if (type.startsWith(container)) {
                inner = inner.isEmpty() ? new ArrayList<>() : inner;
                inner.add(type.substring(container.length()));
            }
        }
        return inner;
    }

    private void appendField(String name, JsonSlice value, FieldForm object, String path, int depth) {
        String base = name;
        int number = 1;
        StoredField field = object.fieldNamed(name).orElse(null);
        Matcher converted = CONVERTED.matcher(name);
        if (field == null && converted.matches()) {
            base = converted.group(1);
            number = Integer.parseInt(converted.group(2));
            field = object.fieldNamed(base).orElse(null);
        }
        String fieldPath = path.isEmpty() ? name : path + "." + name;
        if (field == null || number > field.forms().size()) {
            requireOutsideSchema(name, value, object, fieldPath);
            JsonTexts.appendName(out, name);
            JsonTexts.append(out, value, depth);
            return;
        }
        String newBase = direction == Direction.TO_SHOWN
                ? field.names().getLast()
                : field.names().getFirst();
        JsonTexts.appendName(out, newBase + name.substring(base.length()));
        FieldForm form = field.forms().get(number - 1);
        append(value, form, form.types(), fieldPath, depth);
    }

    /** The former and the present name of a field would be stored as the same name. */
    private void requireEachFieldOnce(JsonSlice object, FieldForm form, String path) {
        if (direction == Direction.TO_SHOWN) {
            return;
        }
        Map<String, String> givenByField = new HashMap<>();
        for (String name : object.members().keySet()) {
            String field = form.fieldNamed(baseOf(name)).map(RowText::shownName).orElse(name);
            String other = givenByField.put(field, name);
            if (other != null) {
                throw new IllegalArgumentException(
                        subjectOf(path) + " has both " + other + " and " + name + ", which are one field");
            }
        }
    }

    private void requireKind(JsonSlice object, FieldForm form, String path) {
        if (direction == Direction.TO_STORED && !RowKinds.hasValidKind(object, form)) {
            throw new IllegalArgumentException(
                    subjectOf(path) + " needs \"" + RowKinds.kindFieldsOf(form).getLast() + "\" with "
                            + (RowKinds.isOpen(form) ? "its kind" : "one of " + RowKinds.kindsOf(form)));
        }
    }

    private void requireOutsideSchema(String name, JsonSlice value, FieldForm object, String path) {
        boolean isAllowed = RowKinds.namesKind(name, value, object)
                || object.types().getLast().endsWith(TypeOutline.ANY);
        if (direction == Direction.TO_STORED && !isAllowed) {
            throw new IllegalArgumentException("the table has no field " + path + "; it has "
                    + object.fields().stream().map(RowText::shownName).toList());
        }
    }

    private static void requireType(JsonSlice value, FieldForm form, List<String> types, String path) {
        if (types.stream().noneMatch(type -> fits(value, form, type))) {
            String expected = types.stream()
                    .map(type -> type.equals(TypeOutline.ENUM) ? "one of " + form.constants() : "of the type " + type)
                    .collect(Collectors.joining(", or "));
            throw new IllegalArgumentException(subjectOf(path) + " must be "
                    + expected + (value.isNull() ? ", and not null" : "")
                    + (types.contains("Instant") ? ", such as \"2027-01-05T12:33:00Z\"" : ""));
        }
    }

    private static boolean fits(JsonSlice value, FieldForm form, String type) {
        if (type.equals(TypeOutline.ANY)) {
            return true;
        }
        if (value.isNull()) {
            boolean canBePrimitive = TypeOutline.isNumber(type) || type.equals("boolean");
            return !canBePrimitive || form.constants().contains(FieldForm.NULL);
        }
        if (type.equals(TypeOutline.OBJECT)) {
            return RowKinds.isEnumKind(value, form);
        }
        if (type.equals(TypeOutline.ENUM)) {
            return value.isText()
                    && (form.constants().isEmpty() || form.constants().contains(value.content()));
        }
        return !type.startsWith(TypeOutline.LIST) && !type.startsWith(TypeOutline.MAP) && ScalarTexts.fits(type, value);
    }

    private static String subjectOf(String path) {
        return path.isEmpty() ? "the value" : "the field " + path;
    }

    static String shownName(StoredField field) {
        return field.names().getLast() + suffixOf(field);
    }

    static String suffixOf(StoredField field) {
        return field.forms().size() > 1 ? "@" + field.forms().size() : "";
    }

    /** Describes the present type of a field or row on one line. */
    static String describe(FieldForm form) {
        String type = form.types().isEmpty() ? "unknown" : form.types().getLast();
        if (type.endsWith(TypeOutline.ENUM)) {
            return type + " " + form.constants();
        }
        return !type.endsWith(TypeOutline.OBJECT)
                ? type
                : type.substring(0, type.length() - TypeOutline.OBJECT.length())
                        + form.fields().stream()
                                .map(field -> shownName(field) + ": "
                                        + describe(field.forms().getLast()))
                                .collect(Collectors.joining(", ", "{", "}"));
    }
}
