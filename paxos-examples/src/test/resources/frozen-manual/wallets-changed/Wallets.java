import io.paxos.model.Entry;
import io.paxos.sqlite.*;

final class Wallets extends SqliteStateMachine<Movement, Boolean, String, Long>
        implements io.paxos.typed.TransactionalTypedStateMachine<Movement> {
    Wallets() {
        super(Movement.CODECS, """
                CREATE TABLE account(name TEXT PRIMARY KEY, cents INTEGER CHECK(cents >= 0)) STRICT;
                """, "CREATE INDEX by_cents ON account(cents)");
    }

    @Override
    protected int releaseFor(Movement command) {
        return command.account().contains(" ") ? 2 : 1;
    }

    @Override
    protected Boolean transact(Movement command, Entry entry) {
        book(command, entry);
        return true;
    }

    private void book(Movement movement, Entry entry) {
        entry.emit(Movement.CODEC.encode(movement));
        update("INSERT OR IGNORE INTO account(name, cents) VALUES(?, 0)", movement.account());
        update("UPDATE account SET cents = cents + ? WHERE name = ?", movement.cents(), movement.account());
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
