// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.proof;

import io.paxos.simulation.proof.Specification.Action;
import io.paxos.simulation.proof.Specification.Assignment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the actions of a {@link Specification} on Java objects, and checks their guards.
 *
 * <p>A symbol takes one argument at a time. Each stage is a {@link HashMap}, a {@link Collection} or a
 * {@link Function}. An absent entry has the initial value. A guard with capital variables must begin with {@code f(..,
 * X) ->} or {@code f(.., X) != initial ->}, so that it can fail only for the entries of {@code f}.
 */
@SuppressWarnings("unchecked") // Z3 checks the sorts of the same terms
final class FiniteState {

    private static final int VARIABLES_MAX = 16;

    private interface Expression {
        Object evaluate();

        default boolean holds() {
            return (Boolean) evaluate();
        }
    }

    private record Guard(String name, List<String> variables, Expression condition) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Update(Map<Object, Object> table, Expression[] keys, Expression value, Expression condition) {}

    private record Compiled(List<Guard> guards, List<Update> updates) {}

    private final Specification model;
    private final Map<String, Object> symbols = new HashMap<>();
    private final Map<String, Compiled> actions = new HashMap<>();
    private final Object[] variables = new Object[VARIABLES_MAX];

    /** @param fixed the meaning of each constant and fixed symbol */
    FiniteState(Specification model, Map<String, Object> fixed) {
        this.model = model;
        symbols.put("true", true);
        symbols.put("false", false);
        model.symbols.forEach((name, symbol) ->
                symbols.put(name, symbol.isState() ? new HashMap<>() : Objects.requireNonNull(fixed.get(name), name)));
    }

    /** Takes the action, or throws {@link ModelViolation}. */
    void take(String name, Object... arguments) {
        Compiled action = actions.computeIfAbsent(name, key -> compile(model.actions.get(key)));
        System.arraycopy(arguments, 0, variables, 0, arguments.length);
        for (Guard guard : action.guards) {
            if (!guard.condition.holds()) {
                throw new ModelViolation(name + "." + guard.name, describe(guard.variables));
            }
        }
        update(action.updates, 0);
    }

    /** Evaluates all assignments before it stores the first. */
    private void update(List<Update> updates, int index) {
        if (index == updates.size()) {
            return;
        }
        Update update = updates.get(index);
        if (!update.condition.holds()) {
            update(updates, index + 1);
            return;
        }
        Object value = update.value.evaluate();
        Map<Object, Object> table = update.table;
        int last = update.keys.length - 1;
        for (int i = 0; i < last; i++) {
            table = (Map<Object, Object>) table.computeIfAbsent(update.keys[i].evaluate(), key -> new HashMap<>(4));
        }
        Object key = update.keys[last].evaluate();
        update(updates, index + 1);
        table.put(key, value);
    }

    private List<String> describe(List<String> names) {
        return IntStream.range(0, names.size())
                .mapToObj(i -> names.get(i) + " = " + variables[i])
                .toList();
    }

    Object valueOf(String symbol, Object... arguments) {
        Object value = lookUp(symbol, arguments);
        return value != null ? value : symbols.get(model.initialOf(symbol));
    }

    boolean holds(String relation, Object... arguments) {
        return Boolean.TRUE.equals(lookUp(relation, arguments));
    }

    private @Nullable Object lookUp(String symbol, Object[] arguments) {
        Object stage = symbols.get(symbol);
        for (Object argument : arguments) {
            stage = apply(stage, argument);
        }
        return stage;
    }

    Set<String> takenActions() {
        return actions.keySet();
    }

    private Compiled compile(Action action) {
        List<Guard> guards = new ArrayList<>();
        for (Specification.Rule guard : action.guards()) {
            List<String> scope = new ArrayList<>(action.parameters());
            scope.addAll(guard.formula().freeVariables());
            Expression condition = compile(guard.formula(), scope);
            for (int i = scope.size() - 1; i >= action.parameters().size(); i--) {
                condition = forAll(i, stageBefore(scope.get(i), rangeOf(guard.formula()), scope), condition);
            }
            guards.add(new Guard(guard.name(), scope, condition));
        }
        return new Compiled(
                guards,
                action.assignments().stream()
                        .map(each -> compile(each, action.parameters()))
                        .toList());
    }

    /** An assignment with capital variables clears a stage, or copies one. */
    private Update compile(Assignment assignment, List<String> scope) {
        Term target = assignment.target();
        Expression value;
        if (target.freeVariables().isEmpty()) {
            value = compile(assignment.value(), scope);
        } else if (assignment.value().is(model.initialOf(target.head()))) {
            value = HashMap::new;
        } else {
            Expression source = stageBefore(target.freeVariables().iterator().next(), assignment.value(), scope);
            value = () -> new HashMap<>((Map<?, ?>) source.evaluate());
        }
        List<Term> keys = target.operands().stream()
                .takeWhile(each -> !each.isQuantifiedVariable())
                .toList();
        var table = (Map<Object, Object>) symbols.get(target.head());
        return new Update(table, keysOf(keys, scope), value, compile(assignment.condition(), scope));
    }

    private Expression compile(Term term, List<String> scope) {
        int index = scope.indexOf(term.head());
        if (index >= 0) {
            return () -> variables[index];
        }
        Object symbol = symbols.get(term.head());
        if (symbol == null) {
            return compileOperator(term, scope);
        }
        if (term.operands().isEmpty() && !(symbol instanceof Map)) {
            return () -> symbol;
        }
        return stageOf(symbol, keysOf(term.operands(), scope), symbols.get(model.initialOf(term.head())));
    }

    private Expression compileOperator(Term term, List<String> scope) {
        Expression left = compile(term.operand(0), scope);
        if (term.is("!")) {
            return () -> !left.holds();
        }
        Expression right = compile(term.operand(1), scope);
        return switch (term.head()) {
            case "->" -> () -> !left.holds() || right.holds();
            case "|" -> () -> left.holds() || right.holds();
            case "&" -> () -> left.holds() && right.holds();
            case "=" -> () -> left.evaluate().equals(right.evaluate());
            case "!=" -> () -> !left.evaluate().equals(right.evaluate());
            case "<" -> () -> ((Comparable<Object>) left.evaluate()).compareTo(right.evaluate()) < 0;
            case "<=" -> () -> ((Comparable<Object>) left.evaluate()).compareTo(right.evaluate()) <= 0;
            default -> throw new IllegalArgumentException("cannot evaluate " + term);
        };
    }

    private Term rangeOf(Term guard) {
        Term premise = guard.operand(0);
        Term range = premise.is("!=") ? premise.operand(0) : premise;
        boolean excludesInitial = !premise.is("!=") || premise.operand(1).is(model.initialOf(range.head()));
        if (!guard.is("->") || !symbols.containsKey(range.head()) || !excludesInitial) {
            throw new IllegalArgumentException("the variables have no finite range in " + guard);
        }
        return range;
    }

    private Expression forAll(int variable, Expression range, Expression body) {
        return () -> {
            Object stage = range.evaluate();
            for (Object each : stage instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) stage) {
                variables[variable] = each;
                if (!body.holds()) {
                    return false;
                }
            }
            return true;
        };
    }

    private Expression stageBefore(String variable, Term call, List<String> scope) {
        List<Term> keys = call.operands().subList(0, call.operandNames().indexOf(variable));
        return stageOf(symbols.get(call.head()), keysOf(keys, scope), Map.of());
    }

    /** State without arguments is a table with one key. */
    private Expression[] keysOf(List<Term> operands, List<String> scope) {
        List<Term> keys = operands.isEmpty() ? List.of(Term.TRUE) : operands;
        return keys.stream().map(each -> compile(each, scope)).toArray(Expression[]::new);
    }

    private static Expression stageOf(Object symbol, Expression[] keys, Object ifAbsent) {
        return () -> {
            Object stage = symbol;
            for (Expression key : keys) {
                stage = apply(stage, key.evaluate());
            }
            return stage != null ? stage : ifAbsent;
        };
    }

    private static @Nullable Object apply(@Nullable Object stage, Object argument) {
        if (stage instanceof HashMap<?, ?> table) { // much faster than a test for the interface
            return table.get(argument);
        }
        if (stage instanceof Function) {
            return ((Function<Object, ?>) stage).apply(argument);
        }
        return stage == null ? null : ((Collection<?>) stage).contains(argument);
    }
}
