// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.interfaces;

import static picocli.CommandLine.Help.Visibility.NEVER;

import io.paxos.internal.base.AllowedRange;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Times each interface next to its floor, and ranks the gaps. All nodes run in this JVM, over sockets and with the
 * default settings. Only the part {@code reads} turns leases on.
 */
@Command(name = "InterfacesBenchmark", showDefaultValues = true, sortOptions = false)
final class InterfacesBenchmark implements Callable<Integer> {
    enum Part {
        TYPED,
        VALUE,
        PER_KEY,
        SQLITE,
        ROCKSDB,
        TABLES,
        INDEX,
        QUEUE,
        FOLLOWER,
        THREADS,
        CLIENT,
        REDIS,
        READS,
        WATCHES,
        CONSUMER,
        FILES
    }

    /** A node's default limit of 1 MiB includes the headers. */
    private static final int COMMAND_BYTES_MAX = 1_040_000;

    @Parameters(index = "0", paramLabel = "NEW_DIR")
    private Path home = Path.of("");

    @Parameters(index = "1..*", paramLabel = "PART", description = "Any of ${COMPLETION-CANDIDATES}.")
    private List<Part> parts = List.of(Part.values());

    @Option(names = "--bytes", description = "The size of a command, from 16 to " + COMMAND_BYTES_MAX + ".")
    private int commandBytes = 256;

    @Option(names = "--keys", description = "The number of keys. The state holds one command for each.")
    private int keys = 10_000;

    @Option(names = "--in-flight", description = "The number of open calls.")
    private int inFlight = 64;

    @Option(names = "--secret", description = "Gives the clusters a shared secret, and so TLS.")
    private boolean hasSecret;

    @Option(names = "--seed", description = "Draws the inputs. Each run has a new one.", showDefaultValue = NEVER)
    private long seed = new SplittableRandom().nextLong();

    @Option(names = "--rounds", description = "The number of measured pairs for each case.")
    private int rounds = 5;

    @Option(names = "--millis", description = "The length of one round.")
    private long roundMillis = 1_000;

    @Option(names = "--warm-up", description = "The seconds that a case waits for quiet compilers at most.")
    private long warmUpSeconds = 120;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Prints this help.")
    boolean wantsHelp;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new InterfacesBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        AllowedRange.require("--bytes", commandBytes, NoteSource.KEY_BYTES, COMMAND_BYTES_MAX);
        System.out.println("--seed=" + seed);
        var pairs = new PairedRounds(rounds, Duration.ofMillis(roundMillis), Duration.ofSeconds(warmUpSeconds));
        var notes = new NoteSource(seed, keys, commandBytes);
        var bench = new Workbench(Files.createDirectory(home), pairs, notes, commandBytes, inFlight, hasSecret);
        for (Part part : parts) {
            run(part, bench);
            bench.deleteFiles();
        }
        pairs.print();
        return 0;
    }

    private static void run(Part part, Workbench bench) throws Exception {
        switch (part) {
            case TYPED -> new JsonCases(bench).typed();
            case VALUE -> new JsonCases(bench).value();
            case PER_KEY -> new JsonCases(bench).perKey();
            case SQLITE -> new StoreCases(bench).sqlite();
            case ROCKSDB -> new StoreCases(bench).rocksdb();
            case TABLES -> new JsonCases(bench).tables();
            case INDEX -> new JsonCases(bench).index();
            case QUEUE -> new JsonCases(bench).queue();
            case FOLLOWER -> new CallerCases(bench).follower();
            case THREADS -> new CallerCases(bench).threads();
            case CLIENT -> new CallerCases(bench).client();
            case REDIS -> new CallerCases(bench).redis();
            case READS -> new ReadCases(bench).reads();
            case WATCHES -> new ReadCases(bench).watches();
            case CONSUMER -> new ReadCases(bench).consumer();
            case FILES -> new FileCases(bench).files();
        }
    }
}
