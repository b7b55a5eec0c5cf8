// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.proof;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A parsed model. The head of {@code proof/protocol.model} explains the notation. */
final class Specification {

    static final String BOOL = "Bool";
    static final String PROTOCOL_TEXT = readResource("/proof/protocol.model");
    static final Specification PROTOCOL = new Specification(PROTOCOL_TEXT);

    record Symbol(String name, List<String> parameters, String sort, boolean isState) {}

    /** An axiom, guard, invariant or theorem. */
    record Rule(String name, List<String> parameters, Term formula) {}

    record Assignment(Term target, Term value, Term condition) {}

    record Action(String name, List<String> parameters, List<Rule> guards, List<Assignment> assignments) {

        Action without(Rule guard) {
            return new Action(
                    name,
                    parameters,
                    guards.stream().filter(each -> !each.equals(guard)).toList(),
                    assignments);
        }

        boolean affects(Rule rule) {
            return assignments.stream().anyMatch(each -> rule.formula.mentions(each.target.head()));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    final List<String> sorts = new ArrayList<>();
    final Set<String> orderedSorts = new TreeSet<>();
    final Map<String, String> initialBySort = new TreeMap<>();
    final Map<String, String> sortByLetter = new TreeMap<>();
    final Map<String, Symbol> symbols = new LinkedHashMap<>();
    final Map<String, Action> actions = new LinkedHashMap<>();
    final List<Rule> axioms = new ArrayList<>();
    final List<Rule> invariants = new ArrayList<>();
    final List<Rule> theorems = new ArrayList<>();

    private String lastAction = "";

    /** A line that is indented by four or more spaces continues the statement. */
    Specification(String text) {
        text.replaceAll("#.*", "")
                .replaceAll("\\R {4}", " ")
                .lines()
                .filter(line -> !line.isBlank())
                .forEach(line -> readStatement(new TermReader(line)));
    }

    private static String readResource(String name) {
        try (InputStream in = Specification.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private void readStatement(TermReader in) {
        if (in.skip("sort")) {
            readSort(in);
        } else if (in.skip("fixed")) {
            readSymbol(in, false);
        } else if (in.skip("state")) {
            readSymbol(in, true);
        } else if (in.skip("axiom")) {
            axioms.add(readRule(in));
        } else if (in.skip("invariant")) {
            invariants.add(readRule(in));
        } else if (in.skip("theorem")) {
            theorems.add(readRule(in));
        } else if (in.skip("action")) {
            Term head = in.readTerm();
            lastAction = head.head();
            actions.put(lastAction, new Action(lastAction, head.operandNames(), new ArrayList<>(), new ArrayList<>()));
        } else if (in.skip("require")) {
            actions.get(lastAction).guards.add(readRule(in));
        } else {
            Term target = in.readTerm();
            in.expect(":=");
            Term value = in.readTerm();
            Term condition = in.skip("if") ? in.readTerm() : Term.TRUE;
            actions.get(lastAction).assignments.add(new Assignment(target, value, condition));
        }
        in.expectEnd();
    }

    private void readSort(TermReader in) {
        String sort = in.readWord();
        sorts.add(sort);
        while (!in.isAtEnd()) {
            if (in.skip("initially")) {
                String constant = in.readWord();
                initialBySort.put(sort, constant);
                symbols.put(constant, new Symbol(constant, List.of(), sort, false));
            } else if (in.skip("ordered")) {
                orderedSorts.add(sort);
            } else {
                sortByLetter.put(in.readWord(), sort);
            }
        }
    }

    private void readSymbol(TermReader in, boolean isState) {
        Term head = in.readTerm();
        String sort = in.skip(":") ? in.readWord() : BOOL;
        symbols.put(head.head(), new Symbol(head.head(), head.operandNames(), sort, isState));
    }

    private static Rule readRule(TermReader in) {
        Term head = in.readTerm();
        in.expect(":");
        return new Rule(head.head(), head.operandNames(), in.readTerm());
    }

    /** Returns the sort of a symbol's result, or of a variable. */
    String sortOf(String name) {
        Symbol symbol = symbols.get(name);
        return symbol != null ? symbol.sort : sortByLetter.get(String.valueOf(Character.toLowerCase(name.charAt(0))));
    }

    /** Returns the constant that a state symbol holds at first. */
    String initialOf(String symbol) {
        return initialBySort.getOrDefault(sortOf(symbol), "false");
    }
}
