// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.proof;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the words and terms of one statement of a {@link Specification}. */
final class TermReader {

    private static final Pattern TOKEN = Pattern.compile("\\w+|->|[:!<]=|\\S");

    /** The weakest come first. All of them group to the right. */
    private static final List<List<String>> OPERATORS =
            List.of(List.of("->"), List.of("|"), List.of("&"), List.of("=", "!=", "<", "<="));

    private final String statement;
    private final Deque<String> tokens = new ArrayDeque<>();

    TermReader(String statement) {
        this.statement = statement;
        TOKEN.matcher(statement).results().forEach(token -> tokens.add(token.group()));
    }

    /** Removes the next token if it is the given one. */
    boolean skip(String token) {
        return token.equals(tokens.peek()) && tokens.remove(token);
    }

    void expect(String token) {
        require(skip(token), token);
    }

    void expectEnd() {
        require(isAtEnd(), "the end");
    }

    boolean isAtEnd() {
        return tokens.isEmpty();
    }

    private void require(boolean isFound, String expected) {
        if (!isFound) {
            throw new IllegalArgumentException("expected " + expected + " at " + tokens.peek() + " in: " + statement);
        }
    }

    String readWord() {
        require(!isAtEnd() && Character.isLetter(tokens.element().charAt(0)), "a word");
        return tokens.remove();
    }

    Term readTerm() {
        return readLevel(0);
    }

    private Term readLevel(int level) {
        if (level == OPERATORS.size()) {
            return readOperand();
        }
        Term left = readLevel(level + 1);
        for (String operator : OPERATORS.get(level)) {
            if (skip(operator)) {
                return Term.of(operator, left, readLevel(level));
            }
        }
        return left;
    }

    private Term readOperand() {
        if (skip("!")) {
            return Term.of("!", readOperand());
        }
        if (skip("(")) {
            Term inner = readTerm();
            expect(")");
            return inner;
        }
        if (skip("exists")) {
            Term variable = Term.of(readWord());
            expect(".");
            return Term.of("exists", variable, readTerm());
        }
        String name = readWord();
        List<Term> operands = new ArrayList<>();
        if (skip("(")) {
            do {
                operands.add(readTerm());
            } while (skip(","));
            expect(")");
        }
        return new Term(name, List.copyOf(operands));
    }
}
