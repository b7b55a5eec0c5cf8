// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.storage.FileStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A separate process that keeps a journal open until it is killed. */
final class JournalProcess {

    private JournalProcess() {}

    static Proposal vote(int slot) {
        return Samples.proposal(slot, Samples.ballot(1, Samples.A), Samples.value(slot, 500));
    }

    public static void main(String[] arguments) throws Exception {
        SegmentedJournal journal = SegmentedJournal.open(
                new FileStorage(Path.of(arguments[1])), Samples.CLUSTER, Samples.A.node(), new JournalOptions(8 << 10));
        if (arguments[0].equals("hold")) {
            System.out.println("open");
            System.in.read();
            return;
        }
        journal.append(Samples.founding());
        for (int slot = journal.recovered().votes().size() + 1; ; slot++) {
            journal.append(List.of(new DurableRecord.Accepted(vote(slot))));
            System.out.println(slot);
        }
    }

    static Process start(String what, Path directory) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                        "-cp",
                        System.getProperty("java.class.path"),
                        JournalProcess.class.getName(),
                        what,
                        directory.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }
}
