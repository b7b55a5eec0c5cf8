import io.paxos.model.Entry;
import io.paxos.sqlite.*;
import io.paxos.typed.*;
import java.util.*;

final class KeyedWallets extends KeyedSqliteStateMachine<Movement, Boolean, String, Long>
        implements TransactionalTypedStateMachine<Movement> {
    KeyedWallets() {
        super(Movement.CODECS, Map.of("account", "name"), """
                CREATE TABLE account(name TEXT PRIMARY KEY, cents INTEGER CHECK(cents >= 0)) STRICT;
                """);
    }

    @Override
    protected List<byte[]> keysOf(Movement command) { return keysOfQuery(command.account()); }

    @Override
    protected List<byte[]> keysOfQuery(String account) { return List.of(Codec.STRING.encode(account)); }

    @Override
    protected Boolean transact(Movement command, Entry entry) {
        entry.emit(Movement.CODEC.encode(command));
        update("INSERT OR IGNORE INTO account(name, cents) VALUES(?, 0)", command.account());
        update("UPDATE account SET cents = cents + ? WHERE name = ?", command.cents(), command.account());
        return true;
    }

    @Override
    protected Boolean onDataError(Movement command, SqliteDataException error) { return false; }

    @Override
    protected Long answer(String account) { return number("SELECT cents FROM account WHERE name = ?", account); }
}
