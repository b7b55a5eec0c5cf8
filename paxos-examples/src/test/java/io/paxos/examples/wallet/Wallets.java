// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.wallet;

import io.paxos.model.Entry;
import io.paxos.sqlite.SqliteDataException;
import io.paxos.sqlite.SqliteRow;
import io.paxos.sqlite.SqliteStateMachine;
import io.paxos.typed.TransactionalTypedStateMachine;
import java.util.List;
import java.util.Optional;

/** The accounts of one tenant. */
final class Wallets extends SqliteStateMachine<Movement, Boolean, String, Long>
        implements TransactionalTypedStateMachine<Movement> {

    /** One command charges at most this many accounts, so that its events stay within their limit. */
    private static final int FEES_PER_COMMAND_MAX = 1_000;

    Wallets() {
        super(Movement.CODECS, """
                CREATE TABLE account(name TEXT PRIMARY KEY, cents INTEGER CHECK(cents >= 0)) STRICT;
                CREATE TABLE fee(day INTEGER, name TEXT, PRIMARY KEY(day, name)) STRICT
                """);
    }

    @Override
    protected Boolean transact(Movement command, Entry entry) {
        if (command.account().equals(Movement.ALL_ACCOUNTS)) {
            return command.cents() > 0 && chargeFees(command.cents(), entry);
        }
        book(command, entry);
        return true;
    }

    /** Returns whether any account still owed the day's fee. Each pays it once, however often it is charged. */
    private boolean chargeFees(long day, Entry entry) {
        List<SqliteRow> due = rows("""
                SELECT name FROM account WHERE cents > 0 AND name NOT IN (SELECT name FROM fee WHERE day = ?)
                ORDER BY name LIMIT ?
                """, day, FEES_PER_COMMAND_MAX);
        for (SqliteRow row : due) {
            update("INSERT INTO fee(day, name) VALUES(?, ?)", day, row.text("name"));
            book(new Movement(row.text("name"), -1), entry);
        }
        return !due.isEmpty();
    }

    /** An overdraft violates the constraint. The command is then undone, with its events. */
    private void book(Movement movement, Entry entry) {
        entry.emit(Movement.CODEC.encode(movement));
        update("INSERT OR IGNORE INTO account(name, cents) VALUES(?, 0)", movement.account());
        update("UPDATE account SET cents = cents + ? WHERE name = ?", movement.cents(), movement.account());
    }

    /** The inherited check tries the commands. It would accept a fee, which is no movement of the given amount. */
    @Override
    public Optional<String> checkTogether(List<Movement> commands) {
        boolean hasFee = commands.stream().anyMatch(command -> command.account().equals(Movement.ALL_ACCOUNTS));
        return hasFee ? Optional.of("a transfer needs single accounts") : super.checkTogether(commands);
    }

    @Override
    protected Boolean onDataError(Movement command, SqliteDataException error) {
        return false;
    }

    @Override
    protected Long answer(String account) {
        return number("SELECT cents FROM account WHERE name = ?", account);
    }
}
