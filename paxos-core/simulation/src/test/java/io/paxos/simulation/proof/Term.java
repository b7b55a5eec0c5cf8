// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.proof;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A formula or a value: an operator, symbol or variable with its operands. {@code exists} has a variable and a body.
 */
record Term(String head, List<Term> operands) {

    static final Term TRUE = of("true");

    static Term of(String head, Term... operands) {
        return new Term(head, List.of(operands));
    }

    Term operand(int index) {
        return operands.get(index);
    }

    boolean is(String name) {
        return head.equals(name);
    }

    boolean isQuantifiedVariable() {
        return Character.isUpperCase(head.charAt(0));
    }

    /** Returns the capital variables that no {@code exists} binds. */
    Set<String> freeVariables() {
        Set<String> free = new LinkedHashSet<>();
        operands.forEach(operand -> free.addAll(operand.freeVariables()));
        if (isQuantifiedVariable()) {
            free.add(head);
        } else if (is("exists")) {
            free.remove(operand(0).head);
        }
        return free;
    }

    boolean mentions(String name) {
        return is(name) || operands.stream().anyMatch(operand -> operand.mentions(name));
    }

    List<String> operandNames() {
        return operands.stream().map(Term::head).toList();
    }
}
