// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.util.function.Function;

/** A command is the release that it needs, and runs the code of a test. A query is a statement. */
final class SqlScripts extends SqliteStateMachine<Long, String, String, String> {
    boolean verifiesAtStart = true;
    Entry last;
    Function<SqlScripts, String> code = machine -> "done";
    Function<SqlScripts, String> onDataError = machine -> "refused";

    SqlScripts(String... scripts) {
        super(Codecs.of(Codec.LONG, Codec.STRING).withQueries(Codec.STRING, Codec.STRING), scripts);
    }

    String run(Function<SqlScripts, String> command) {
        return run(0, command);
    }

    String run(long release, Function<SqlScripts, String> command) {
        code = command;
        last = new Entry(new Position(1, 0), 0, new SessionId(1, 1), Codec.LONG.encode(release));
        return Codec.STRING.decode(apply(last));
    }

    /** Returns "done", or "refused" after an error of the data. */
    String runStatement(long release, String statement) {
        return run(release, running -> {
            running.update(statement);
            return "done";
        });
    }

    @Override
    protected String transact(Long release, Entry entry) {
        return code.apply(this);
    }

    @Override
    protected String onDataError(Long release, SqliteDataException error) {
        return onDataError.apply(this);
    }

    @Override
    protected int releaseFor(Long release) {
        return release.intValue();
    }

    @Override
    protected boolean verifiesAtStart() {
        return verifiesAtStart;
    }

    @Override
    protected String answer(String statement) {
        try {
            return String.valueOf(number(statement));
        } catch (SqliteDataException refused) {
            return "refused";
        }
    }
}
