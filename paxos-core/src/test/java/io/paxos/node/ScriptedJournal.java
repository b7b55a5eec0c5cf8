// SPDX-License-Identifier: Apache-2.0
package io.paxos.node;

import io.paxos.driver.RecordLog;
import io.paxos.journal.Journal;
import io.paxos.journal.JournalDamage;
import io.paxos.journal.JournalSpace;
import io.paxos.model.DurableRecord;
import io.paxos.model.DurableState;
import io.paxos.model.Proposal;
import io.paxos.model.SlotRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A journal in memory for tests on one thread. It records its calls, and a test can fill its disk or make it fail. */
public final class ScriptedJournal implements Journal {

    public final List<String> calls = new ArrayList<>();
    public FileTask beforeAppend = () -> {};
    final List<DurableRecord> forced = new ArrayList<>();
    FileTask onOwnershipCheck = () -> {};

    /** The number of further records that fit on the disk. */
    int freeRecords = Integer.MAX_VALUE;

    private final RecordLog log = new RecordLog();
    private final DurableState recovered = log.recover(SoleVoter.SELF, SoleVoter.BOOT);
    private JournalSpace space = JournalSpace.ENOUGH;

    @Override
    public void append(List<DurableRecord> records) throws IOException {
        beforeAppend.run();
        calls.add("append");
        forced.addAll(records);
        log.append(records);
    }

    @Override
    public int tryAppend(List<DurableRecord> records) throws IOException {
        int count = Math.min(freeRecords, records.size());
        append(records.subList(0, count));
        freeRecords -= count;
        if (count < records.size()) {
            space = new JournalSpace(true, "full");
        }
        return count;
    }

    @Override
    public void checkOwnership() throws IOException {
        onOwnershipCheck.run();
    }

    @Override
    public void markIdle() {
        calls.add("mark");
    }

    @Override
    public void prepare() {
        if (freeRecords > 0) {
            space = JournalSpace.ENOUGH;
        }
    }

    @Override
    public JournalSpace space() {
        return space;
    }

    @Override
    public DurableState recovered() {
        return recovered;
    }

    @Override
    public List<Proposal> readChosen(SlotRange slots, int bytesMax) {
        return log.readChosen(slots, bytesMax);
    }

    @Override
    public List<JournalDamage> damage() {
        return List.of();
    }

    @Override
    public List<SlotRange> unknown() {
        return List.of();
    }

    @Override
    public void close() {}
}
