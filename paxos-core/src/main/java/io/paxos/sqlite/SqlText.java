// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One statement of the application. Its checks catch mistakes that would split a batch or let nodes diverge. They do
 * not make SQL from clients safe.
 *
 * @param keywords the text with blanks for its comments, and with {@code #} for its quoted strings and names
 */
record SqlText(String text, String keywords) {

    private static final Pattern QUOTE_OR_COMMENT =
            Pattern.compile("(?s)'[^']*'|\"[^\"]*\"|`[^`]*`|\\[[^]]*]|--[^\n]*|/\\*.*?(\\*/|\\z)");

    private static final Pattern TRIGGER = Pattern.compile("(?i)CREATE\\s+(TEMP\\w*\\s+)?TRIGGER\\b");
    private static final Pattern TRIGGER_END = Pattern.compile("(?i);\\s*END\\s*(?=;|\\z)");

    private static final Pattern QUERY = Pattern.compile("(?i)(SELECT|WITH|VALUES)\\b");
    private static final Pattern CHANGE = Pattern.compile("(?i)(WITH|INSERT|REPLACE|UPDATE|DELETE)\\b");
    private static final Pattern SAVEPOINT = Pattern.compile("(?is)(SAVEPOINT|RELEASE|ROLLBACK\\b.*\\bTO)\\b");
    private static final Pattern DEFINITION = Pattern.compile("(?i)(CREATE\\b(?!\\s+TEMP)|ALTER\\b|DROP\\b)");
    private static final Pattern DROP = Pattern.compile("(?i)DROP\\b");

    private static final Pattern ENDS_TRANSACTION =
            Pattern.compile("(?i)\\b(OR|CONFLICT|RAISE\\s*\\()\\s*\\bROLLBACK\\b|\\bINITIALLY\\s+DEFERRED\\b");

    private static final Pattern NONDETERMINISTIC = Pattern.compile(
            "(?i)\\b(random|randomblob|total_changes|sqlite_version)\\s*\\(|\\bCURRENT_(TIME|DATE|TIMESTAMP)\\b");

    /** These can describe an earlier statement of the connection, which depends on the node's batches and restarts. */
    private static final Pattern COUNTER = Pattern.compile("(?i)\\b(last_insert_rowid|changes)\\s*\\(\\s*\\)");

    private static final Pattern TIME_FUNCTION =
            Pattern.compile("(?i)\\b(?:date|time|datetime|julianday|unixepoch|timediff|(strftime))\\s*\\(");

    private static final Pattern CLOCK_OR_ZONE = Pattern.compile("(?i)['\"](now|localtime|utc)['\"]");
    private static final Pattern SUBSECOND = Pattern.compile("(?i)\\s*['\"]subsec(ond)?['\"]");

    private static final Pattern RESERVED_NAME = Pattern.compile("(?i)\\bpaxos(_|\\b)");

    /** Returns the statements of a script, without the semicolons between them. */
    static List<SqlText> split(String script) {
        String masked = mask(script);
        List<SqlText> statements = new ArrayList<>();
        int start = 0;
        while (start < masked.length()) {
            char first = masked.charAt(start);
            if (first == ';' || first == '\ufeff' || Character.isWhitespace(first)) {
                start++;
            } else {
                int end = endOf(masked, start);
                statements.add(new SqlText(script.substring(start, end), masked.substring(start, end)));
                start = end;
            }
        }
        return statements;
    }

    /** Returns the {@link #keywords} of a text. */
    static String mask(String text) {
        return QUOTE_OR_COMMENT.matcher(text).replaceAll(match -> {
            char first = text.charAt(match.start());
            return (first == '-' || first == '/' ? " " : "#").repeat(match.end() - match.start());
        });
    }

    /** Returns the name that a group has matched in the keywords, without its quotes. */
    String nameIn(Matcher match, int group) {
        String name = text.substring(match.start(group), match.end(group));
        if (keywords.charAt(match.start(group)) != '#') {
            return name;
        }
        String mark = name.substring(name.length() - 1);
        return name.substring(1, name.length() - 1).replace(mark + mark, mark);
    }

    /** The body of a trigger contains semicolons. */
    private static int endOf(String masked, int start) {
        if (TRIGGER.matcher(masked).region(start, masked.length()).lookingAt()) {
            Matcher end = TRIGGER_END.matcher(masked);
            return end.find(start) ? end.end() : masked.length();
        }
        int semicolon = masked.indexOf(';', start);
        return semicolon < 0 ? masked.length() : semicolon;
    }

    /** Refuses several statements, because the driver would ignore all but the first. */
    static SqlText single(String text) {
        List<SqlText> statements = split(text);
        if (statements.size() != 1) {
            throw new SqliteDataException("expected one statement, but found " + statements.size() + ": " + text);
        }
        return statements.get(0);
    }

    static String quote(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    SqlText requireQuery() {
        require(beginsWith(QUERY), "outside a command, a statement must begin with SELECT, WITH or VALUES");
        return this;
    }

    SqlText requireCommand() {
        require(
                beginsWith(QUERY) || changesRows() || beginsWith(SAVEPOINT),
                "a command may only read and change rows, or use savepoints; change tables in the schema");
        return requireReplicable();
    }

    SqlText requireSchema() {
        require(
                beginsWith(DEFINITION) || changesRows(),
                "the schema may only change rows, or create, alter and drop permanent objects");
        return requireReplicable();
    }

    boolean changesRows() {
        return beginsWith(CHANGE);
    }

    boolean isDrop() {
        return beginsWith(DROP);
    }

    private SqlText requireReplicable() {
        require(
                !ENDS_TRANSACTION.matcher(keywords).find(),
                "a constraint must not roll back or be deferred, because a transaction holds many commands");
        require(
                !NONDETERMINISTIC.matcher(keywords).find() && !usesClockOrZone(),
                "random numbers, the time and a connection's counters differ between nodes; use the command's values");
        require(!COUNTER.matcher(keywords).find(), "a connection's counters differ between nodes; use RETURNING");
        require(!RESERVED_NAME.matcher(keywords).find(), "the names paxos and paxos_* are reserved");
        return this;
    }

    /** A function reads the clock also if its time is missing, or is {@code 'subsec'}. */
    private boolean usesClockOrZone() {
        for (Matcher call = TIME_FUNCTION.matcher(keywords); call.find(); ) {
            int end = indexOutsideParentheses(call.end(), ")");
            boolean hasFormat = call.group(1) != null;
            int time = hasFormat ? Math.min(end, indexOutsideParentheses(call.end(), ",)") + 1) : call.end();
            if (keywords.substring(time, end).isBlank()
                    || SUBSECOND.matcher(text).region(time, end).lookingAt()
                    || CLOCK_OR_ZONE.matcher(text).region(time, end).find()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the next index of one of the characters, or else the length of the statement. */
    private int indexOutsideParentheses(int start, String characters) {
        int depth = 0;
        for (int i = start; i < keywords.length(); i++) {
            char next = keywords.charAt(i);
            if (depth == 0 && characters.indexOf(next) >= 0) {
                return i;
            }
            depth += next == '(' ? 1 : next == ')' ? -1 : 0;
        }
        return keywords.length();
    }

    private boolean beginsWith(Pattern start) {
        return start.matcher(keywords).lookingAt();
    }

    private void require(boolean condition, String rule) {
        if (!condition) {
            throw new SqliteDataException(rule + ": " + text);
        }
    }
}
