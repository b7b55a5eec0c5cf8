// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.base.jvm.RunningCheck;
import io.paxos.model.Entry;
import io.paxos.rocksdb.KeyedRocksStateMachine;
import io.paxos.rocksdb.RocksTable;
import io.paxos.sqlite.KeyedSqliteStateMachine;
import io.paxos.sqlite.SqliteDataException;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.TransactionalTypedStateMachine;
import java.util.List;
import java.util.Map;

/**
 * Balances in each real store. A command returns the new balance, or -1 for an overdraft and for the account "closed".
 *
 * <pre>
 *   ACCOUNT AMOUNT                 adds the amount
 *   ACCOUNT AMOUNT TARGET COUNT    pays the amount to the target in each of COUNT large messages
 * </pre>
 */
public enum StoredAccounts {
    ROCKS,
    SQLITE;

    public static final Codecs<String, Long, String, Long> CODECS = Codecs.of(Codec.STRING, Codec.LONG);

    /** Fourteen commands with five messages each fill an outbox. */
    private static final String PADDING = " ".repeat(240_000);

    /**
     * Creates the state machine.
     *
     * @param beforeTrial runs whenever a check tries a command
     */
    public StateMachine create(Runnable beforeTrial) {
        return this == ROCKS ? new InRocks(beforeTrial) : new InSqlite(beforeTrial);
    }

    public static String accountOf(String command) {
        return command.substring(0, command.indexOf(' '));
    }

    /** Sends the messages before the balance is known, so that a refusal must withdraw them. */
    private static long sendAndReturnChange(String command, Entry entry, Runnable beforeTrial) {
        if (RunningCheck.inputs().isPresent()) {
            beforeTrial.run();
        }
        String[] words = command.strip().split(" ", -1);
        long amount = Long.parseLong(words[1]);
        if (words.length == 2) {
            return amount;
        }
        int count = Integer.parseInt(words[3]);
        for (int i = 0; i < count; i++) {
            entry.send(CODECS.message(words[2] + " " + amount + PADDING, words[0] + " " + amount));
        }
        return -amount * count;
    }

    private static final class InRocks extends KeyedRocksStateMachine<String, Long, String, Long>
            implements TransactionalTypedStateMachine<String> {
        private final RocksTable<String, Long> balances = table("balances", Codec.STRING, Codec.LONG);
        private final Runnable beforeTrial;

        InRocks(Runnable beforeTrial) {
            super(CODECS);
            this.beforeTrial = beforeTrial;
        }

        @Override
        protected Long transact(String command, Entry entry) {
            String account = accountOf(command);
            long balance = answer(account) + sendAndReturnChange(command, entry, beforeTrial);
            balances.put(account, balance);
            return balance < 0 || account.equals("closed") ? refuse(-1L) : balance;
        }

        @Override
        protected Long answer(String account) {
            return balances.get(account).orElse(0L);
        }

        @Override
        protected List<byte[]> keysOf(String command) {
            return keysOfQuery(accountOf(command));
        }

        @Override
        protected List<byte[]> keysOfQuery(String account) {
            return List.of(Codec.STRING.encode(account));
        }
    }

    /** An account that begins with "new" needs the second script, which adds a table. */
    private static final class InSqlite extends KeyedSqliteStateMachine<String, Long, String, Long>
            implements TransactionalTypedStateMachine<String> {
        private final Runnable beforeTrial;

        InSqlite(Runnable beforeTrial) {
            super(
                    CODECS,
                    Map.of("account", "name", "newcomer", "name"),
                    "CREATE TABLE account(name TEXT PRIMARY KEY CHECK(name <> 'closed'), cents CHECK(cents >= 0))",
                    "CREATE TABLE newcomer(name TEXT PRIMARY KEY)");
            this.beforeTrial = beforeTrial;
        }

        @Override
        protected int releaseFor(String command) {
            return command.startsWith("new") ? 2 : 0;
        }

        @Override
        protected Long transact(String command, Entry entry) {
            String account = accountOf(command);
            long balance = answer(account) + sendAndReturnChange(command, entry, beforeTrial);
            if (releaseFor(command) == 2) {
                update("REPLACE INTO newcomer VALUES(?)", account);
            }
            update("REPLACE INTO account VALUES(?, ?)", account, balance);
            return balance;
        }

        @Override
        protected Long onDataError(String command, SqliteDataException error) {
            return -1L;
        }

        @Override
        protected Long answer(String account) {
            return number("SELECT cents FROM account WHERE name = ?", account);
        }

        @Override
        protected List<byte[]> keysOf(String command) {
            return keysOfQuery(accountOf(command));
        }

        @Override
        protected List<byte[]> keysOfQuery(String account) {
            return List.of(Codec.STRING.encode(account));
        }
    }
}
