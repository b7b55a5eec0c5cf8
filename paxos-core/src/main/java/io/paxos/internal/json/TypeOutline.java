// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The form in which the JSON of a Java type is stored.
 *
 * @param type such as {@code long}, {@code Instant}, {@code enum}, {@code list of object} or {@code any}
 * @param isPrimitive whether a missing value is read as 0 or false
 * @param containsItself whether an object of this class can occur again inside it, where it counts as {@code any}
 * @param constants the stored names of an enum. An object has the field that names its kind here,
 *     and each {@link #KIND} and {@link #enumKind}
 * @param fields those of an object, also inside lists and maps. A sealed type has those of all its kinds
 */
public record TypeOutline(
        String type, boolean isPrimitive, boolean containsItself, List<String> constants, List<NamedField> fields) {
    public static final String LIST = "list of ";
    public static final String MAP = "map of ";
    public static final String OBJECT = "object";
    public static final String ENUM = "enum";

    /** Precedes the name of a kind among the constants of a sealed type. */
    public static final String KIND = "@type=";

    /** States that an object may lack its kind. */
    public static final String NO_KIND = KIND;

    /** Stands for the names of kinds, or of their constants, that are not listed. */
    public static final String ANY_NAME = "*";

    /** Precedes each {@link #enumKind}. */
    public static final String ENUM_KIND = "@enum=";

    public static final String TEXT = "String";

    /** The type of a value whose form is open, or is decided by code of the application. */
    public static final String ANY = "any";

    private static final Set<String> NUMBERS =
            Set.of("byte", "short", "int", "long", "float", "double", "BigInteger", "BigDecimal");

    /** A field with its stored name. Jackson also reads it under its aliases. */
    public record NamedField(String name, List<String> aliases, TypeOutline outline) {}

    static TypeOutline of(String type) {
        return new TypeOutline(type, false, false, List.of(), List.of());
    }

    TypeOutline inside(String container) {
        return new TypeOutline(container + type, false, containsItself, constants, fields);
    }

    /** Merges two outlines that differ only in the names of kinds. Returns empty if anything else differs. */
    Optional<TypeOutline> joinKinds(TypeOutline other) {
        if (!type.equals(other.type)
                || isPrimitive != other.isPrimitive
                || containsItself != other.containsItself
                || fields.size() != other.fields.size()
                || !(type.endsWith(OBJECT) || constants.equals(other.constants))) {
            return Optional.empty();
        }
        List<NamedField> joined = new ArrayList<>();
        for (NamedField field : fields) {
            NamedField twin = other.fields.get(joined.size());
            Optional<TypeOutline> both = field.outline.joinKinds(twin.outline);
            if (both.isEmpty() || !field.name.equals(twin.name) || !field.aliases.equals(twin.aliases)) {
                return Optional.empty();
            }
            joined.add(new NamedField(field.name, field.aliases, both.get()));
        }
        Set<String> kinds = new LinkedHashSet<>(constants);
        kinds.addAll(other.constants);
        if (constants.isEmpty() != other.constants.isEmpty()) {
            kinds.add(NO_KIND);
        }
        return Optional.of(new TypeOutline(type, isPrimitive, containsItself, List.copyOf(kinds), List.copyOf(joined)));
    }

    /** Returns the entry among an object's constants for one value of a kind that is an enum. */
    public static String enumKind(String kind, String constant) {
        return ENUM_KIND + kind + "=" + constant;
    }

    public static boolean isNumber(String type) {
        return NUMBERS.contains(type);
    }

    /** Returns whether a value can have both types, with the same meaning. Each read still checks its own value. */
    public static boolean areCompatible(String one, String other) {
        if (one.equals(other) || one.equals(ANY) || other.equals(ANY)) {
            return true;
        }
        for (String container : List.of(LIST, MAP)) {
            if (one.startsWith(container) && other.startsWith(container)) {
                return areCompatible(one.substring(container.length()), other.substring(container.length()));
            }
        }
        return (isNumber(one) && isNumber(other))
                || (one.equals(TEXT) && isText(other))
                || (other.equals(TEXT) && isText(one));
    }

    private static boolean isText(String type) {
        return !isNumber(type)
                && !type.equals("boolean")
                && !type.equals(OBJECT)
                && !type.startsWith(LIST)
                && !type.startsWith(MAP);
    }

    /** Returns whether the innermost value is a number or a boolean that can be null. */
    public boolean isBoxed() {
        String innermost = type.substring(type.lastIndexOf(' ') + 1);
        return !isPrimitive && (isNumber(innermost) || innermost.equals("boolean"));
    }

    /** Returns the number of maps around the innermost value. */
    public int mapDepth() {
        return (type.length() - type.replace(MAP, "").length()) / MAP.length();
    }

    /** Returns the field with a path such as {@code address.zip}. A path passes through lists and maps. */
    public Optional<TypeOutline> find(String path) {
        for (NamedField field : fields) {
            if (path.equals(field.name)) {
                return Optional.of(field.outline);
            }
            if (path.startsWith(field.name + ".")) {
                return field.outline.find(path.substring(field.name.length() + 1));
            }
        }
        return Optional.empty();
    }
}
