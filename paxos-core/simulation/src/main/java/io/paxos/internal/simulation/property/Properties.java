// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import java.util.List;

/** Lists the built-in invariants that simulated runs check. */
public final class Properties {

    private Properties() {}

    /** Returns a new instance of each property, for one run. */
    public static List<Property> all() {
        return List.of(
                new Agreement(),
                new Validity(),
                new ChosenOnlyByQuorum(),
                new NoticesAreTrue(),
                new ChosenNeverChanges(),
                new OneValuePerBallot(),
                new OneAttemptPerBallot(),
                new PromisedByQuorum(),
                new NothingGoesBack(),
                new RepliesAreDurable(),
                new OnlyMembersVote(),
                new OneChangeAtATime(),
                new OneMembershipPerSlot(),
                new ProposalsStayInScope(),
                new CompletionIsTrue(),
                new NewVotersWereCaughtUp(),
                new RemovedMembersAreSilent(),
                new ChangeAnswersAreTrue(),
                new AppliesInOrder(),
                new NothingBelowTheFloor(),
                new ExactlyOnce(),
                new SameResults(),
                new RetriesAnsweredAlike(),
                new SessionsInOrder(),
                new ClientsSeeOneOrder(),
                new Bounds(),
                new ProgressAfterFaults(),
                new EqualState(),
                new Durability(),
                new StopsOnlyForCause());
    }
}
