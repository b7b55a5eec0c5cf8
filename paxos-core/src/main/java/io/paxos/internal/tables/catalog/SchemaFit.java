// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.json.JsonSlice;
import io.paxos.internal.json.TypeOutline;
import io.paxos.internal.json.TypeOutline.NamedField;
import io.paxos.internal.tables.catalog.DeclaredChanges.Conversion;
import io.paxos.internal.tables.catalog.RowTranslation.Rule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the record of one build with a catalog. The result is the catalog that includes this build, and the
 * translation of its rows. A catalog only grows, so a build that has once fitted keeps fitting.
 */
public final class SchemaFit {
    private record Fitted(FieldForm form, RowTranslation translation) {}

    /** @param path of the object, with a final dot unless it is the row */
    private record Level(String path, List<FieldStep> steps, Map<String, Rule> reads, Map<String, Rule> writes) {}

    private final DeclaredChanges changes;
    private final RetiredNames retired;
    private final Map<String, List<FieldStep>> stepsByPath = new HashMap<>();
    private final Catalog catalog;
    private final RowTranslation translation;

    /** @throws IllegalArgumentException if the record does not fit. The message names the field */
    public SchemaFit(TypeOutline record, DeclaredChanges changes, Catalog stored) {
        this.changes = changes;
        this.retired = new RetiredNames(stored.retired(), changes.dropped());
        for (String path : changes.paths()) {
            checkArgument(
                    record.find(path).isPresent(),
                    "this code renames or converts " + path
                            + ", but lacks it; renamed takes the former name first, and converting the present one");
        }
        if (!stored.row().accepts(record.type())) {
            throw new IllegalArgumentException(
                    "its rows are stored as " + String.join(" or ", stored.row().types()) + ", but this code has "
                            + record.type() + ". Keep the type, or use a table with a new name");
        }
        Fitted row = fit("", List.of(), record, stored.row());
        this.catalog = stored.withFields(row.form, retired.all());
        this.translation = row.translation;
    }

    public Catalog catalog() {
        return catalog;
    }

    public RowTranslation translation() {
        return translation;
    }

    /** Returns the stored path of a field of the record. */
    public List<FieldStep> stepsOf(String path) {
        return Objects.requireNonNull(stepsByPath.get(path), path);
    }

    private Fitted fit(String path, List<FieldStep> steps, TypeOutline code, FieldForm stored) {
        requireVisibleFields(path, code, stored);
        if (!code.type().endsWith(TypeOutline.OBJECT)) {
            requireNoRenamedConstant(path, steps, code, stored);
        }
        var level = new Level(path, steps, new HashMap<>(), new HashMap<>());
        List<StoredField> fields = new ArrayList<>(stored.fields());
        List<StoredField> unused = new ArrayList<>(stored.fields());
        List<String> added = new ArrayList<>();
        for (NamedField field : code.fields()) {
            List<String> names = namesOf(path, field, code, stored);
            StoredField known = findField(path, names, stored);
            if (known == null) {
                fields.add(fitField(level, field, names, List.of()));
                added.addAll(retired.wasUnmatched(path, names) ? List.of() : List.of(path + field.name()));
            } else {
                checkArgument(unused.remove(known), reuseOf(path, known.names()));
                fields.set(
                        fields.indexOf(known),
                        fitField(level, field, Catalog.union(known.names(), names), known.forms()));
            }
        }
        requireNoSilentRename(path, steps, unused, added);
        unused.forEach(field -> nameForLosses(level, field));
        var form = new FieldForm(
                Catalog.union(stored.types(), List.of(code.type())),
                Catalog.union(stored.constants(), code.isBoxed() ? List.of(FieldForm.NULL) : code.constants()),
                List.copyOf(fields));
        return new Fitted(form, new RowTranslation(code.mapDepth(), level.reads, level.writes));
    }

    /** Returns the former names, and the present one. An alias counts if it explains a stored field. */
    private List<String> namesOf(String path, NamedField field, TypeOutline code, FieldForm stored) {
        Predicate<String> isInCode =
                name -> code.fields().stream().anyMatch(other -> other.name().equals(name));
        List<String> former = changes.formerNames().getOrDefault(path + field.name(), List.of());
        for (String name : former) {
            checkArgument(
                    name.equals(field.name()) || !isInCode.test(name), reuseOf(path, List.of(name, field.name())));
        }
        if (former.isEmpty() && stored.fieldNamed(field.name()).isEmpty()) {
            former = field.aliases().stream()
                    .filter(alias -> stored.fieldNamed(alias).isPresent() && !isInCode.test(alias))
                    .limit(1)
                    .toList();
        }
        return Catalog.union(former, List.of(field.name()));
    }

    private static String reuseOf(String path, List<String> names) {
        return "the names " + names.stream().map(name -> path + name).toList()
                + " belong to one renamed field, but this code has two; give the new field another name";
    }

    private static @Nullable StoredField findField(String path, List<String> names, FieldForm stored) {
        List<StoredField> matches = names.stream()
                .flatMap(name -> stored.fieldNamed(name).stream())
                .distinct()
                .toList();
        checkArgument(
                matches.size() <= 1,
                "this code renames " + path + names.getFirst() + " to " + names.getLast()
                        + ", but both are stored; choose a new name, or declare Table.dropping");
        return matches.isEmpty() ? null : matches.getFirst();
    }

    /** Without this check, a rename in an IDE would read null in all rows. */
    private void requireNoSilentRename(
            String path, List<FieldStep> steps, List<StoredField> unused, List<String> added) {
        List<String> missing = unused.stream()
                .filter(field -> !retired.retire(path, steps, field.names()))
                .map(field -> path + field.names().getLast())
                .toList();
        if (!missing.isEmpty() && !added.isEmpty()) {
            List<String> former = added.stream()
                    .flatMap(field -> changes.formerNames().getOrDefault(field, List.of()).stream())
                    .toList();
            throw new IllegalArgumentException(
                    "this code lacks the stored fields " + missing + ", and has the new fields " + added
                            + (former.isEmpty() ? "" : ", whose declared former names " + former + " are not stored")
                            + ". For a rename, declare Table.renamed. Otherwise declare Table.dropping"
                            + " with the whole path");
        }
    }

    /** An index would find no row for the new name. */
    private void requireNoRenamedConstant(String path, List<FieldStep> steps, TypeOutline code, FieldForm stored) {
        List<String> missing = surplusOf(
                path, stored.constants(), code.constants(), name -> retired.retire(path, steps, List.of(name)));
        List<String> added = surplusOf(
                path, code.constants(), stored.constants(), name -> retired.wasUnmatched(path, List.of(name)));
        if (!missing.isEmpty() && !added.isEmpty()) {
            throw new IllegalArgumentException("this code lacks the stored constants " + missing + ", and has the new"
                    + " constants " + added + ". For a rename, keep the stored name with @JsonProperty. Otherwise"
                    + " declare Table.dropping");
        }
    }

    private static List<String> surplusOf(
            String path, List<String> constants, List<String> others, Predicate<String> isRetired) {
        return constants.stream()
                .filter(name -> !others.contains(name) && !isRetired.test(name))
                .map(name -> path + name)
                .toList();
    }

    /** A translation reaches only the fields that the outline lists. Any other would silently be read as null. */
    private void requireVisibleFields(String path, TypeOutline code, FieldForm stored) {
        String subject = path.isEmpty() ? "the row" : "the field " + path.substring(0, path.length() - 1);
        checkArgument(
                !code.type().endsWith(TypeOutline.ANY) || !stored.hasChanges(),
                subject + " has renamed or converted fields, so it needs a type that lists them");
        checkArgument(
                !code.containsItself() || changes.paths().stream().noneMatch(changed -> changed.startsWith(path)),
                subject + " can contain itself, so its fields cannot be renamed or converted; keep a stored name with"
                        + " @JsonProperty, or add a field");
    }

    /** Gives an unknown field the name under which a message reports it, or {@code dropping} releases it. */
    private void nameForLosses(Level level, StoredField field) {
        String shown = field.names().stream()
                .filter(name -> changes.dropped().stream().anyMatch(end -> ("." + end).endsWith("." + name)))
                .findFirst()
                .orElse(field.names().getLast());
        for (int form = 0; form < field.forms().size(); form++) {
            String key = new FieldStep(field.names().getFirst(), form).key();
            if (!key.equals(shown)) {
                level.reads.put(key, new Rule(shown, value -> value));
            }
        }
    }

    private StoredField fitField(Level level, NamedField field, List<String> names, List<FieldForm> storedForms) {
        String path = level.path + field.name();
        List<Conversion> declared = changes.conversions().getOrDefault(path, List.of());
        List<Conversion> conversions =
                declared.subList(FormChoice.countUnused(typesOf(declared, field), storedForms), declared.size());
        int first = FormChoice.firstFormOf("the field " + path, typesOf(conversions, field), storedForms);
        int own = first + conversions.size();
        List<FieldForm> forms = new ArrayList<>(storedForms);
        forms.addAll(Collections.nCopies(Math.max(0, own + 1 - forms.size()), FieldForm.UNKNOWN));
        var step = new FieldStep(names.getFirst(), own);
        List<FieldStep> steps =
                Stream.concat(level.steps.stream(), Stream.of(step)).toList();
        stepsByPath.put(path, steps);
        Fitted fitted = fit(path + ".", steps, field.outline(), forms.get(own));
        forms.set(own, fitted.form);
        if (!step.key().equals(field.name()) || !fitted.translation.isNone()) {
            level.writes.put(field.name(), new Rule(step.key(), fitted.translation::toStored));
        } else if (names.size() == 1 && forms.size() == 1) {
            return new StoredField(names, List.copyOf(forms));
        }
        for (int form = 0; form < forms.size(); form++) {
            Function<JsonSlice, @Nullable JsonSlice> reader = fitted.translation::toCode;
            if (form > own) {
                reader = _ -> refuse("newer code has converted the field " + path + "; run that code");
            } else if (form < first) {
                String advice = "the field " + path + " still has the type "
                        + forms.get(form).types().getLast()
                        + "; declare Table.converting until a migration has converted all rows";
                reader = value -> value.isNull() ? null : refuse(advice);
            } else if (form < own) {
                List<Conversion> remaining = conversions.subList(form - first, conversions.size());
                List<FieldStep> formerSteps = Stream.concat(
                                level.steps.stream(), Stream.of(new FieldStep(names.getFirst(), form)))
                        .toList();
                Fitted former =
                        fit(path + "@.", formerSteps, remaining.getFirst().from(), forms.get(form));
                forms.set(form, former.form);
                reader = value -> convert(path, former.translation.toCode(value), remaining);
            }
            for (String key : form == 0 ? names : List.of(new FieldStep(names.getFirst(), form).key())) {
                level.reads.put(key, new Rule(field.name(), reader));
            }
        }
        return new StoredField(names, List.copyOf(forms));
    }

    private static List<String> typesOf(List<Conversion> conversions, NamedField field) {
        return Stream.concat(conversions.stream().map(Conversion::from), Stream.of(field.outline()))
                .map(TypeOutline::type)
                .toList();
    }

    private static JsonSlice refuse(String reason) {
        throw new IllegalArgumentException(reason);
    }

    private static @Nullable JsonSlice convert(String path, JsonSlice former, List<Conversion> conversions) {
        JsonSlice value = former;
        for (int i = 0; i < conversions.size() && !value.isNull(); i++) {
            try {
                value = JsonSlice.of(conversions.get(i).function().apply(value.toBytes()));
            } catch (RuntimeException thrown) {
                throw new IllegalArgumentException("cannot convert the field " + path + ": " + thrown, thrown);
            }
        }
        return value.isNull() ? null : value;
    }
}
