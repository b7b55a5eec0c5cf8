// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import io.paxos.build.Effort;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** All planted bugs. */
final class Ledger {

    private Ledger() {}

    /** The bugs that {@code -Dmutants.only=id,id} names, or all bugs without that option. */
    static List<Mutant> selected() {
        String only = System.getProperty("mutants.only", "");
        return only.isEmpty()
                ? all()
                : Stream.of(only.split(",", -1)).map(Ledger::named).toList();
    }

    /** Returns the selected bugs that a seed must show. Without a selection, only {@code -Pthorough} takes all. */
    static List<Mutant> toSimulate() {
        List<Mutant> bugs = selected().stream().filter(bug -> !bug.hasWitness()).toList();
        return System.getProperty("mutants.only", "").isEmpty() ? Effort.sampleOf(bugs) : bugs;
    }

    static Mutant named(String id) {
        return all().stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no planted bug " + id));
    }

    static List<Mutant> all() {
        List<Mutant> all = new ArrayList<>();
        all.addAll(AcceptorMutants.all());
        all.addAll(ProposerMutants.all());
        all.addAll(FastPaxosMutants.all());
        all.addAll(JournalMutants.all());
        all.addAll(DriverMutants.all());
        all.addAll(ComparisonMutants.all());
        all.addAll(TransferMutants.all());
        all.addAll(TimingMutants.all());
        all.addAll(SnapshotMutants.all());
        all.addAll(ReadMutants.all());
        all.addAll(ReaderMutants.all());
        all.addAll(WitnessMutants.all());
        all.addAll(LimitMutants.all());
        all.addAll(LoadingMutants.all());
        all.addAll(ReadinessMutants.all());
        all.addAll(LogReaderMutants.all());
        all.addAll(StoreMutants.all());
        all.addAll(EventMutants.all());
        all.addAll(HostMutants.all());
        all.addAll(HostLogMutants.all());
        all.addAll(SplitMutants.all());
        all.addAll(ExchangeMutants.all());
        all.addAll(CommitTimeMutants.all());
        all.addAll(ReleaseMutants.all());
        all.addAll(EPaxosMutants.all());
        all.addAll(LearnerMutants.all());
        all.addAll(AddressMutants.all());
        all.addAll(SessionMutants.all());
        all.addAll(ClientSessionMutants.all());
        all.addAll(MembershipMutants.all());
        all.addAll(SkipMutants.all());
        all.addAll(RecoveryMutants.all());
        all.addAll(AttendanceMutants.all());
        all.addAll(SwitchMutants.all());
        all.addAll(JsonMutants.all());
        return all;
    }
}
