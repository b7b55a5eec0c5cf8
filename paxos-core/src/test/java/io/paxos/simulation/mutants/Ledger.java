// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.ArrayList;
import java.util.List;

/** All planted bugs. */
final class Ledger {

    private Ledger() {}

    static List<Mutant> all() {
        List<Mutant> all = new ArrayList<>();
        all.addAll(AcceptorMutants.all());
        all.addAll(ProposerMutants.all());
        all.addAll(FastPaxosMutants.all());
        all.addAll(JournalMutants.all());
        all.addAll(DriverMutants.all());
        all.addAll(TransferMutants.all());
        all.addAll(TimingMutants.all());
        all.addAll(SnapshotMutants.all());
        all.addAll(ReadMutants.all());
        all.addAll(LoadingMutants.all());
        all.addAll(LogReaderMutants.all());
        all.addAll(StoreMutants.all());
        all.addAll(HostMutants.all());
        all.addAll(LearnerMutants.all());
        all.addAll(AddressMutants.all());
        all.addAll(SessionMutants.all());
        all.addAll(ClientSessionMutants.all());
        all.addAll(MembershipMutants.all());
        return all;
    }
}
