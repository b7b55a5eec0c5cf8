// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.proof;

import com.microsoft.z3.Context;
import com.microsoft.z3.Params;
import com.microsoft.z3.Solver;
import com.microsoft.z3.Status;
import io.paxos.simulation.proof.Specification.Action;
import io.paxos.simulation.proof.Specification.Assignment;
import io.paxos.simulation.proof.Specification.Rule;
import io.paxos.simulation.proof.Specification.Symbol;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds one question to Z3 in SMT-LIB: from a state, through actions, to a claim about the last state. Rejects
 * formulas outside the decidable fragment.
 */
final class SolverQuery {

    enum Size {
        /** Sorts are uninterpreted, so "unsatisfiable" holds for every size. */
        ANY,
        /** Ordered sorts have four elements, and the others two. Z3 finds examples much faster without quantifiers. */
        SMALL
    }

    /** Bounds the work of one query in Z3's own units, which do not depend on the machine's speed. */
    private static final int RESOURCES_MAX = 3_000_000;

    /** The suffix of the arbitrary constants for which an invariant with parameters is proved. */
    private static final String GOAL = ".goal";

    private static final Map<String, String> OPERATORS =
            Map.of("->", "=>", "|", "or", "&", "and", "!", "not", "!=", "distinct");

    private static final String TOTAL_ORDER = """
            (declare-fun le.$ ($ $) Bool)
            (assert (forall ((a $) (b $)) (or (le.$ a b) (le.$ b a))))
            (assert (forall ((a $) (b $)) (=> (and (le.$ a b) (le.$ b a)) (= a b))))
            (assert (forall ((a $) (b $) (c $)) (=> (and (le.$ a b) (le.$ b c)) (le.$ a c))))
            (assert (forall ((a $)) (le.$ LEAST a)))
            """;

    private static final String SMALL_ORDER = """
            (define-fun le.$ ((a $) (b $)) Bool (bvule a b))
            (assert (= LEAST #b00))
            """;

    private final Specification model;
    private final Size size;
    private final StringBuilder text = new StringBuilder();
    private final Set<String> constants = new HashSet<>();

    /** The name of each symbol in the latest state, if an action has assigned it. */
    private final Map<String, String> latest = new HashMap<>();

    private int steps;

    private SolverQuery(Specification model, Size size, boolean isInitial) {
        this.model = model;
        this.size = size;
        model.sorts.forEach(this::declareSort);
        for (Symbol symbol : model.symbols.values()) {
            if (!symbol.sort().equals(Specification.BOOL)) {
                requireDownwards(symbol.parameters(), symbol.name());
            }
            if (isInitial && symbol.isState()) {
                emit(
                        "define-fun",
                        symbol.name(),
                        binders(symbol.parameters()),
                        symbol.sort(),
                        model.initialOf(symbol.name()));
            } else {
                emit(
                        "declare-fun",
                        symbol.name(),
                        list(symbol.parameters().stream().map(model::sortOf)),
                        symbol.sort());
            }
        }
        for (String sort : model.orderedSorts) {
            String order = size == Size.ANY ? TOTAL_ORDER : SMALL_ORDER;
            text.append(order.replace("$", sort).replace("LEAST", model.initialBySort.get(sort)));
        }
        model.axioms.forEach(axiom -> assume(axiom.formula(), Map.of()));
    }

    private void declareSort(String sort) {
        if (size == Size.ANY) {
            emit("declare-sort", sort, "0");
        } else {
            emit("define-sort", sort, "()", model.orderedSorts.contains(sort) ? "(_ BitVec 2)" : "(_ BitVec 1)");
        }
    }

    static SolverQuery fromInitialState(Specification model, Size size) {
        return new SolverQuery(model, size, true);
    }

    /** Starts in any state that satisfies the invariant. Its parts with parameters also apply to these arguments. */
    static SolverQuery fromInvariant(Specification model, Size size, List<String> arguments) {
        var query = new SolverQuery(model, size, false);
        model.invariants.forEach(rule -> query.assumeInstances(rule, arguments, List.of()));
        return query;
    }

    private void assumeInstances(Rule rule, List<String> arguments, List<String> bound) {
        if (bound.size() == rule.parameters().size()) {
            assume(rule.formula(), bind(rule.parameters(), bound));
            return;
        }
        String next = rule.parameters().get(bound.size());
        for (String constant : arguments.contains(next) ? List.of(next + GOAL, next) : List.of(next + GOAL)) {
            assumeInstances(rule, arguments, plus(bound, constant));
        }
    }

    /** Takes the action. Its arguments are constants, whose values Z3 chooses. */
    SolverQuery take(Action action, List<String> arguments) {
        Map<String, String> names = bind(action.parameters(), arguments);
        action.guards().forEach(guard -> assume(guard.formula(), names));
        steps++;
        action.assignments().forEach(each -> define(each, names));
        action.assignments().forEach(each -> latest.put(each.target().head(), nextName(each)));
        return this;
    }

    private String nextName(Assignment assignment) {
        return assignment.target().head() + "." + steps;
    }

    private void define(Assignment assignment, Map<String, String> names) {
        if (assignment.value().mentions("exists") || assignment.condition().mentions("exists")) {
            throw new IllegalArgumentException("an assignment has a quantifier: " + assignment);
        }
        Symbol symbol = model.symbols.get(assignment.target().head());
        List<Term> formals = new ArrayList<>();
        Term applies = assignment.condition();
        for (Term operand : assignment.target().operands()) {
            if (operand.isQuantifiedVariable()) {
                formals.add(operand);
            } else {
                Term formal = Term.of(symbol.parameters().get(formals.size()) + ".formal");
                formals.add(formal);
                applies = Term.of("&", applies, Term.of("=", formal, operand));
            }
        }
        Term old = new Term(symbol.name(), formals);
        String body = print(Term.of("ite", applies, assignment.value(), old), names);
        emit("define-fun", nextName(assignment), binders(old.operandNames()), symbol.sort(), body);
    }

    SolverQuery assume(String formula) {
        assume(new TermReader(formula).readTerm(), Map.of());
        return this;
    }

    private void assume(Term formula, Map<String, String> names) {
        emit("assert", printDecidable(Term.of("!", violationOf(formula)), names));
    }

    /** Asks for a last state that violates at least one of the rules. */
    SolverQuery violate(List<Rule> rules) {
        List<String> cases = new ArrayList<>(List.of("or", "false"));
        for (Rule rule : rules) {
            List<String> goals =
                    rule.parameters().stream().map(name -> name + GOAL).toList();
            cases.add(printDecidable(violationOf(rule.formula()), bind(rule.parameters(), goals)));
        }
        emit("assert", list(cases.stream()));
        return this;
    }

    private static Term violationOf(Term formula) {
        Term violation = Term.of("!", formula);
        for (String variable : formula.freeVariables()) {
            violation = Term.of("exists", Term.of(variable), violation);
        }
        return violation;
    }

    /** Each query has its own context, so that its work does not depend on earlier ones. */
    Status solve() {
        try (Context context = new Context()) {
            Solver solver = context.mkSimpleSolver();
            Params params = context.mkParams();
            params.add("rlimit", RESOURCES_MAX);
            solver.setParameters(params);
            solver.fromString(text.toString());
            return solver.check();
        }
    }

    private String printDecidable(Term formula, Map<String, String> names) {
        checkQuantifiers(formula, true, List.of());
        return print(formula, names);
    }

    private void checkQuantifiers(Term term, boolean isPositive, List<String> universal) {
        if (term.is("exists")) {
            String variable = term.operand(0).head();
            if (isPositive) {
                requireDownwards(universal, variable);
            }
            checkQuantifiers(term.operand(1), isPositive, isPositive ? universal : plus(universal, variable));
            return;
        }
        for (int i = 0; i < term.operands().size(); i++) {
            boolean negates = term.is("!") || (term.is("->") && i == 0);
            checkQuantifiers(term.operand(i), isPositive != negates, universal);
        }
    }

    private void requireDownwards(List<String> inputs, String result) {
        for (String input : inputs) {
            if (model.sorts.indexOf(model.sortOf(input)) >= model.sorts.indexOf(model.sortOf(result))) {
                throw new IllegalArgumentException(result + " depends on " + input + ", against the order of sorts");
            }
        }
    }

    private String print(Term term, Map<String, String> names) {
        List<String> operands =
                term.operands().stream().map(each -> print(each, names)).toList();
        String head = term.head();
        return switch (head) {
            case "exists" -> printExists(operands.get(0), operands.get(1));
            case "<" -> print(Term.of("!", Term.of("<=", term.operand(1), term.operand(0))), names);
            case "<=" -> call("le." + model.sortOf(term.operand(0).head()), operands);
            default ->
                call(OPERATORS.getOrDefault(head, latest.getOrDefault(head, names.getOrDefault(head, head))), operands);
        };
    }

    private String printExists(String variable, String body) {
        if (size == Size.ANY) {
            return call("exists", List.of(binders(List.of(variable)), body));
        }
        Stream<String> elements = model.orderedSorts.contains(model.sortOf(variable))
                ? Stream.of("#b00", "#b01", "#b10", "#b11")
                : Stream.of("#b0", "#b1");
        return call(
                "or",
                elements.map(each -> "(let ((" + variable + " " + each + ")) " + body + ")")
                        .toList());
    }

    private Map<String, String> bind(List<String> parameters, List<String> arguments) {
        Map<String, String> names = new HashMap<>();
        for (int i = 0; i < parameters.size(); i++) {
            names.put(parameters.get(i), arguments.get(i));
            if (constants.add(arguments.get(i))) {
                emit("declare-const", arguments.get(i), model.sortOf(parameters.get(i)));
            }
        }
        return names;
    }

    private String binders(List<String> variables) {
        return list(variables.stream().map(name -> call(name, List.of(model.sortOf(name)))));
    }

    private void emit(String... parts) {
        text.append(list(Stream.of(parts))).append('\n');
    }

    private static String call(String head, List<String> operands) {
        return operands.isEmpty() ? head : list(Stream.concat(Stream.of(head), operands.stream()));
    }

    private static String list(Stream<String> parts) {
        return parts.collect(Collectors.joining(" ", "(", ")"));
    }

    private static List<String> plus(List<String> first, String last) {
        return Stream.concat(first.stream(), Stream.of(last)).toList();
    }
}
