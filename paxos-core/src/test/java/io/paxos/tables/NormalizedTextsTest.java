// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.tables.SwitchedCluster.assertRefused;
import static io.paxos.tables.TableException.Reason.DUPLICATE;
import static io.paxos.tables.TableException.Reason.INCOMPATIBLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.json.TableJson;
import io.paxos.internal.tables.catalog.TextRule;
import io.paxos.testing.TestCluster;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Old code writes beside a build whose constructor normalizes an indexed text. */
@Timeout(300)
class NormalizedTextsTest {
    record Bare(String email) {}

    record Lowered(String email) {
        Lowered {
            email = email == null ? null : email.strip().toLowerCase(Locale.ROOT);
        }
    }

    record Country(String code) {
        Country {
            checkArgument(code.length() == 2, "no code");
            code = code.toUpperCase(Locale.ROOT);
        }
    }

    private static TestCluster<TableMachine> cluster;

    private final String name = UUID.randomUUID().toString();
    private final Table<Integer, Bare> old = Table.of(name, Integer.class, Bare.class);
    private final Table<Integer, Lowered> lowered = Table.of(name, Integer.class, Lowered.class);
    private final Tables tables = cluster.machine(cluster.node(1)).tables();

    @BeforeAll
    static void start() {
        cluster = SwitchedCluster.start(1, TableMachine::new);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private void putOld(int key, String email) {
        tables.update(rows -> rows.put(old, key, new Bare(email)));
    }

    @Test
    void oldCodeAddsOnlyTextsThatTheIndexFinds() {
        putOld(0, "Bob@x");
        Index<Integer, Lowered> byEmail = lowered.unique("email");
        tables.awaitIndex(byEmail);

        assertRefused(INCOMPATIBLE, "on email cannot hold the row 1 of " + name, () -> putOld(1, "Bob@x"));
        assertRefused(INCOMPATIBLE, "in lower case", () -> putOld(0, "BOB@x"));
        assertRefused(INCOMPATIBLE, "without surrounding spaces", () -> putOld(1, "bob@x "));
        assertRefused(DUPLICATE, "on email", () -> putOld(1, "bob@x"));
        putOld(1, "ann@x");
        putOld(2, null);

        assertEquals(List.of(2, 1, 0), tables.read(rows -> rows.scan(byEmail).keys()));
        assertTrue(tables.dropIndex(old, "email"));
        putOld(3, "Bob@x");
    }

    @Test
    void aBuildThatBeginsToNormalizeFindsTheRowsOfAnExistingIndex() {
        Index<Integer, Bare> exact = old.unique("email");
        putOld(0, "Bob@x");
        Index<Integer, Lowered> byEmail = lowered.unique("email");

        assertEquals(Optional.of(new Lowered("bob@x")), tables.read(rows -> rows.get(byEmail, "bob@x")));
        assertEquals(Optional.of(new Bare("bob@x")), tables.read(rows -> rows.get(exact, "bob@x")));
        assertRefused(INCOMPATIBLE, "in lower case", () -> putOld(1, "Bob@x"));
    }

    @Test
    void theDeclaringBuildMayStoreATextThatItsConstructorKeeps() {
        record Login(String email) {
            Login {
                email = email.contains("@") ? email.toLowerCase(Locale.ROOT) : email;
            }
        }
        Table<Integer, Login> logins = Table.of(name, Integer.class, Login.class);
        Index<Integer, Login> byEmail = logins.unique("email");

        tables.update(rows -> rows.put(logins, 0, new Login("Bob")));
        putOld(0, "Bob");

        assertEquals(Optional.of(new Login("Bob")), tables.read(rows -> rows.get(byEmail, "Bob")));
    }

    @Test
    void madeUpRowsRevealOnlyTheRulesOfTheConstructor() {
        record Address(Country country) {}

        assertEquals(List.of(), TextRule.of(new TableJson<>(Bare.class), "email"));
        assertEquals(
                List.of(TextRule.LOWER_CASE, TextRule.STRIPPED), TextRule.of(new TableJson<>(Lowered.class), "email"));
        assertEquals(List.of(TextRule.UPPER_CASE), TextRule.of(new TableJson<>(Address.class), "country.code"));
    }
}
