// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.examples.cli.Subcommand;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import io.paxos.transport.netty.internal.tls.SecretSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code secret} command creates the secret of a cluster, or derives its public part. */
@Command(
        name = "secret",
        sortOptions = false,
        description = "Creates the secret that all nodes of a cluster share, or prints its public part for clients.",
        footer = {
            "",
            "Examples:",
            "  " + ClusterSecret.COMMAND,
            "  paxos-kv secret --public cluster.secret --out cluster.public"
        })
public final class SecretCommand extends Subcommand implements Callable<Integer> {

    @Option(names = "--out", paramLabel = "FILE")
    private @Nullable Path file;

    @Option(names = "--public", paramLabel = "FILE")
    private @Nullable Path existing;

    @Option(names = "--pem")
    private boolean isPem;

    @Override
    public Integer call() throws IOException {
        checkFlag(existing != null || !isPem, "--pem needs --public");
        String text = existing == null ? ClusterSecret.generate() : publicPartOf(existing);
        if (file != null) {
            write(file, text + "\n");
        } else {
            out().println(text);
            // System.out hides its failures from the writer around it.
            checkIo(!out().checkError() && !System.out.checkError(), "cannot write to standard output");
        }
        return 0;
    }

    private void write(Path target, String line) throws IOException {
        if (existing == null) {
            SecretText.create(target, line, "keep it, or choose another file");
            return;
        }
        checkIo(!Files.exists(target), target + ": exists already; write the public part to a new file");
        try {
            Files.writeString(target, line, StandardOpenOption.CREATE_NEW); // Clients of other users may read it.
        } catch (IOException failed) {
            throw SecretText.cannotWrite(target, failed);
        }
    }

    private String publicPartOf(Path secretFile) throws IOException {
        ClusterSecret secret = SecretSource.ofFile(secretFile).read();
        return isPem ? secret.publicPem().strip() : secret.publicPart();
    }
}
