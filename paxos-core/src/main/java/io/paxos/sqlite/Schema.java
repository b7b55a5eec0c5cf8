// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.store.RowHash;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The scripts of an application. Script n leads from version n - 1 of its tables to version n. */
final class Schema {
    private final List<List<SqlText>> scripts;

    Schema(String... texts) {
        checkArgument(texts.length > 0, "the schema needs a script that creates the tables");
        try {
            scripts = List.of(texts).stream()
                    .map(text -> SqlText.split(text).stream()
                            .map(SqlText::requireSchema)
                            .toList())
                    .toList();
        } catch (SqliteDataException refused) {
            throw new IllegalArgumentException(refused.getMessage(), refused);
        }
    }

    int lastVersion() {
        return scripts.size();
    }

    /** Returns the statements that lead from one version to a later one. */
    List<SqlText> statements(int from, int to) {
        return scripts.subList(from, to).stream().flatMap(List::stream).toList();
    }

    /** Hashes the scripts up to a version, without their comments and the white space outside of quotes. */
    long hash(int version) {
        StringBuilder content = new StringBuilder();
        for (SqlText statement : statements(0, version)) {
            for (int i = 0; i < statement.text().length(); i++) {
                if (statement.keywords().charAt(i) > ' ') {
                    content.append(statement.text().charAt(i));
                }
            }
            content.append(';');
        }
        return new RowHash()
                .add(version)
                .add(content.toString().getBytes(StandardCharsets.UTF_8))
                .value();
    }
}
