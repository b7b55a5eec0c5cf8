// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.examples.cli.BadFlagException.readFlags;
import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.FailedCommand;
import io.paxos.examples.admin.AdminClient.AdminReply;
import io.paxos.examples.admin.ChangeClient.ChangeEnd;
import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.HelpOption;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.Subcommand;
import io.paxos.examples.login.SecretText;
import io.paxos.examples.login.ServerLogin;
import io.paxos.examples.login.TrustOptions;
import io.paxos.internal.host.agent.ReplicaDirectory;
import io.paxos.internal.host.runtime.FileHostStorage;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.PortableFiles;
import io.paxos.transport.netty.internal.report.FailedCommandText;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** Shows and skips a failed command of any node or host, also one of another application. */
@Command(
        name = "command",
        description =
                "Shows or skips a command at which the state machine has thrown. See docs/one-log/manual-skip.md.",
        footer = {
            "",
            "Example:",
            "  paxos-kv command skip 5:0 0ba972b8 --server https://10.0.0.1:8001 --trust cluster.public"
        })
public final class FailedCommandCli extends Subcommand {
    private static final int TIMEOUT_MILLIS = 60_000;

    private static final int GROUP_MAX = 9_999_999;

    @Option(names = "--server", scope = ScopeType.INHERIT, paramLabel = "URL", descriptionKey = "failed-command.server")
    private String server = "";

    @Option(names = "--group", scope = ScopeType.INHERIT, paramLabel = "N", descriptionKey = "failed-command.group")
    private @Nullable Integer group;

    @Mixin
    SecretOption secret = new SecretOption();

    @Mixin
    TrustOptions trust = new TrustOptions();

    @Command(description = "Prints the failed command, or that of each group. Exits with 1 if there is none.")
    int show(
            @Option(names = "--data", paramLabel = "DIR") @Nullable Path data,
            @Option(names = "--out", paramLabel = "FILE") @Nullable Path out,
            @Mixin HelpOption help)
            throws IOException {
        OptionRange.requireIfSet("--group", group, 1, GROUP_MAX);
        checkFlag(server.isEmpty() != (data == null), "name either --server or --data");
        String text = data != null
                ? read(data)
                : post("/failed-command", groupWords()).requireSuccess();
        checkFlag(out == null || group != null || !text.startsWith("group: "), "--out needs --group on a host");
        out().println(text);
        List<byte[]> commands = out == null ? List.of() : FailedCommandText.commandsIn(text);
        for (int i = 0; i < commands.size(); i++) {
            Path file = Path.of(out + (i == 0 ? "" : "." + (i + 1)));
            var options = EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            try (var bytes = Channels.newOutputStream(PortableFiles.open(file, options, SecretText.ownerOnly(file)))) {
                bytes.write(commands.get(i));
            } catch (IOException failed) {
                throw new IOException("--out: " + IoFailures.describe(failed), failed);
            }
        }
        return 0;
    }

    private String read(Path data) throws IOException {
        Path replicas = data.resolve(FileHostStorage.NAME);
        StringJoiner text = new StringJoiner("\n\n");
        if (Files.isDirectory(replicas)) {
            for (String name : new FileStorage(replicas).list()) {
                int number = ReplicaDirectory.named(name)
                        .map(ReplicaDirectory::group)
                        .orElse(0);
                if (number != 0 && (group == null || group == number)) {
                    FailedCommand.readFrom(replicas.resolve(name))
                            .ifPresent(failed -> text.add(FailedCommandText.of(number, failed, group != null)));
                }
            }
        } else if (group == null) {
            FailedCommand.readFrom(data).ifPresent(failed -> text.add(FailedCommandText.of(0, failed, true)));
        } else {
            throw new IOException("--group: " + data + " is not the directory of a host");
        }
        checkIo(text.length() != 0, data + " holds no failed command" + (group == null ? "" : " of group " + group));
        return text.toString();
    }

    @Command(description = "Skips it on all members. Exits with 1 after a refusal, and 3 if the outcome is unknown.")
    int skip(
            @Parameters(paramLabel = "POSITION", description = "The position, such as 5:0.") String position,
            @Parameters(paramLabel = "CHECKSUM", description = "The command's eight digits.") String checksum,
            @Option(names = "--force") boolean force,
            @Option(names = "--series") boolean series,
            @Mixin HelpOption help)
            throws IOException {
        OptionRange.requireIfSet("--group", group, 1, GROUP_MAX);
        if (!position.matches("[0-9]{1,18}:[0-9]{1,9}") || !checksum.matches("\\p{XDigit}{8}")) {
            throw new BadFlagException("expected a position and a checksum, such as 5:0 0ba972b8");
        }
        checkFlag(!force || !series, "--series never uses force; force one command at a time");
        String request = position + " " + checksum + groupWords() + (force ? " FORCE" : series ? " SERIES" : "");
        AdminReply reply;
        try {
            reply = post("/skip", request);
        } catch (ConnectException | ServerLogin.NotAdmittedException notSent) {
            throw notSent;
        } catch (IOException unanswered) {
            reply = new AdminReply(false, "UNKNOWN the outcome is unknown: " + unanswered.getMessage());
        }
        if (reply.text().startsWith("UNKNOWN ")) {
            Objects.requireNonNull(spec.subcommands().get("skip"))
                    .getCommandSpec()
                    .exitCodeOnExecutionException(ChangeEnd.OPEN.exitCode);
        }
        out().println(reply.requireSuccess());
        return 0;
    }

    private String groupWords() {
        return group == null ? "" : " GROUP " + group;
    }

    private AdminReply post(String path, String body) throws IOException {
        AdminClient client = AdminClient.of(server, readFlags(trust::read), TIMEOUT_MILLIS);
        try {
            return client.post(path, body, readFlags(secret::value));
        } catch (ConnectException | UnknownHostException notSent) {
            throw new ConnectException("cannot connect to " + server + ": " + notSent.getMessage());
        }
    }
}
