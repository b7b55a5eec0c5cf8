// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import static io.paxos.internal.base.Checks.checkArgument;

import java.util.List;
import java.util.stream.IntStream;

/** Finds the stored forms of a field that the types of a build stand for. */
final class FormChoice {
    private FormChoice() {}

    /** Returns how many of the first conversions lead from types that the cluster has never stored. */
    static int countUnused(List<String> types, List<FieldForm> forms) {
        return IntStream.range(0, types.size())
                .filter(i -> forms.stream().anyMatch(form -> form.types().contains(types.get(i))))
                .findFirst()
                .orElse(0);
    }

    /**
     * Returns the form of the first type. Each later type has the next form, which may be a new one.
     *
     * @param types the former types that the build converts, and then its own
     * @throws IllegalArgumentException if no form fits, or several fit equally
     */
    static int firstFormOf(String subject, List<String> types, List<FieldForm> forms) {
        for (int i = 1; i < types.size(); i++) {
            checkArgument(
                    !types.get(i).equals(types.get(i - 1)),
                    subject + " is converted from " + types.get(i) + " to the same type, so old code could not tell"
                            + " them apart; add a new field instead");
        }
        int best = 0;
        int bestMatches = 0;
        int candidates = 0;
        for (int first = 0; first < forms.size(); first++) {
            int matches = countMatches(types, forms.subList(first, forms.size()));
            candidates += matches >= 0 ? 1 : 0;
            if (matches >= bestMatches) {
                best = first;
                bestMatches = matches;
            }
        }
        if (!forms.isEmpty() && bestMatches == 0 && candidates != 1) {
            throw new IllegalArgumentException(subject + " is stored as "
                    + String.join(" or ", forms.getLast().types()) + ", but this code has "
                    + String.join(" and then ", types) + ". Keep the type, or declare Table.converting");
        }
        return best;
    }

    /** Returns the number of types that their forms already have, or -1 if one does not fit its form. */
    private static int countMatches(List<String> types, List<FieldForm> forms) {
        int matches = 0;
        for (int i = 0; i < Math.min(types.size(), forms.size()); i++) {
            if (!forms.get(i).accepts(types.get(i))) {
                return -1;
            }
            matches += forms.get(i).types().contains(types.get(i)) ? 1 : 0;
        }
        return matches;
    }
}
