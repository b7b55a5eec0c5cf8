// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.examples.cli.BadFlagException.readFlags;

import io.paxos.examples.admin.AdminClient;
import io.paxos.examples.admin.SecretOption;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.examples.login.ServerLogin;
import io.paxos.examples.login.TrustOptions;
import java.io.IOException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that name the admin port of a running node. */
final class TableServer {
    private static final int TIMEOUT_MILLIS = 30_000;

    @Option(names = "--server", paramLabel = "URL", description = "The admin port of any member, as http://HOST:PORT.")
    private String server = "";

    @Mixin
    private SecretOption secret = new SecretOption();

    @Mixin
    private TrustOptions trust = new TrustOptions();

    boolean isSet() {
        return !server.isEmpty();
    }

    int run(ReachedTables.TableTask task) throws IOException, OperatorException {
        return ReachedTables.run(linkTo(server, readFlags(trust::read), secret), task);
    }

    static AdminLink linkTo(String server, ServerLogin login, SecretOption secret) {
        AdminClient client = AdminClient.of(server, login, TIMEOUT_MILLIS);
        String value = readFlags(secret::value);
        checkFlag(!value.isEmpty(), "rows need the admin secret; use --secret-file or PAXOS_ADMIN_SECRET");
        return new AdminLink(client, value);
    }
}
