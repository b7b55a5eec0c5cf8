// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.journal.Journal;
import io.paxos.journal.JournalDamage;
import io.paxos.journal.JournalSpace;
import io.paxos.model.DurableRecord;
import io.paxos.model.DurableState;
import io.paxos.model.Proposal;
import io.paxos.model.SlotRange;
import java.util.List;

/** A {@link RecordLog} as one process has opened it. */
final class RecordJournal implements Journal {

    private final RecordLog log;
    private final DurableState recovered;
    boolean markedAsCopy;

    RecordJournal(RecordLog log, DurableState recovered) {
        this.log = log;
        this.recovered = recovered;
    }

    @Override
    public DurableState recovered() {
        return recovered;
    }

    @Override
    public void append(List<DurableRecord> records) {
        log.append(records);
    }

    @Override
    public List<Proposal> readChosen(SlotRange slots, int bytesMax) {
        return log.readChosen(slots, bytesMax);
    }

    @Override
    public void markAsCopy() {
        markedAsCopy = true;
    }

    @Override
    public List<JournalDamage> damage() {
        return List.of();
    }

    @Override
    public List<SlotRange> unknown() {
        return recovered.unknown();
    }

    @Override
    public JournalSpace space() {
        return JournalSpace.ENOUGH;
    }

    @Override
    public void markIdle() {}

    @Override
    public void prepare() {}

    @Override
    public void close() {}
}
