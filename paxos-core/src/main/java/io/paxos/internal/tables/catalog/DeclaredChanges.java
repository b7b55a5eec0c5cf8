// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.json.TypeOutline;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * The changes of a record that a build has declared. The maps have the present path of a field as their key.
 *
 * @param dropped the names and paths that an update may lose
 * @param formerNames oldest first
 * @param conversions oldest first
 */
public record DeclaredChanges(
        Set<String> dropped, Map<String, List<String>> formerNames, Map<String, List<Conversion>> conversions) {
    public static final DeclaredChanges NONE = new DeclaredChanges(Set.of(), Map.of(), Map.of());

    /** One change of a type. Its function gets the JSON of a former value, and returns that of the next one. */
    public record Conversion(TypeOutline from, UnaryOperator<byte[]> function) {}

    /** Returns the fields that are renamed or converted. */
    List<String> paths() {
        return Catalog.union(formerNames.keySet(), conversions.keySet());
    }

    public DeclaredChanges dropping(List<String> fields) {
        return new DeclaredChanges(new TreeSet<>(Catalog.union(dropped, fields)), formerNames, conversions);
    }

    public DeclaredChanges renaming(String formerPath, String newName) {
        String parent = formerPath.substring(0, formerPath.lastIndexOf('.') + 1);
        String path = newName.startsWith(parent) ? newName : parent + newName;
        checkArgument(
                path.indexOf('.', parent.length()) < 0 && !path.equals(formerPath),
                "a rename must change the last name of " + formerPath + ", and nothing else");
        Map<String, List<String>> names = moved(formerNames, formerPath, path);
        names.merge(path, List.of(formerPath.substring(parent.length())), Catalog::union);
        return new DeclaredChanges(dropped, names, moved(conversions, formerPath, path));
    }

    /** Lets the earlier declarations of a field, and of the fields inside it, follow its rename. */
    private static <T> Map<String, T> moved(Map<String, T> byPath, String from, String to) {
        Map<String, T> result = new TreeMap<>();
        byPath.forEach((path, value) ->
                result.put((path + ".").startsWith(from + ".") ? to + path.substring(from.length()) : path, value));
        return result;
    }

    public DeclaredChanges converting(String path, Conversion conversion) {
        Map<String, List<Conversion>> all = new TreeMap<>(conversions);
        all.merge(path, List.of(conversion), Catalog::union);
        return new DeclaredChanges(dropped, formerNames, all);
    }
}
