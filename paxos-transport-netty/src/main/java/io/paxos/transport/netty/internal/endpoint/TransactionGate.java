// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.ClientRefusals;
import io.paxos.message.MalformedFrameException;
import io.paxos.transport.netty.ClientRight;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Checks the groups of one connection's transactions: they exist, run transactions, and let the client write. If the
 * guard or the placement must be asked first, the client repeats its request. So the endpoint stores no waiting
 * command. Runs on the event loop.
 */
final class TransactionGate {
    private final ServedHost host;
    private final EndpointLogin login;

    /** The latest request to the placement. Only one is in progress at a time. */
    private CompletableFuture<Optional<String>> preparation = CompletableFuture.completedFuture(Optional.empty());

    TransactionGate(ServedHost host, EndpointLogin login) {
        this.host = host;
        this.login = login;
    }

    /** Returns whether the transaction may proceed to its validation. Otherwise the session rejects or defers it. */
    boolean admit(Command transaction, int coordinator, EndpointSession session) {
        List<Integer> groups;
        try {
            groups = ((ExchangeCommand.Submission) ExchangeCodec.decode(transaction))
                    .parts().stream().map(ExchangeCommand.Part::group).toList();
        } catch (MalformedFrameException malformed) {
            return true; // The validation rejects it, and states the cause.
        }
        long sequence = transaction.sequence();
        if (groups.get(0) != coordinator) {
            session.admission.reject(sequence, "the transaction must begin with its part for group " + coordinator);
            return false;
        }
        int missing = host.firstMissing(groups);
        if (missing != 0) {
            prepare(session, sequence, "group " + missing + " does not exist");
            return false;
        }
        if (!checkRights(groups)) {
            session.defer(sequence, null);
            return false;
        }
        String denial = denialOf(groups);
        if (denial != null) {
            session.admission.reject(sequence, denial);
            return false;
        }
        if (!host.hasTransactions()) {
            prepare(session, sequence, ClientRefusals.transactionsUnavailable("they are not enabled yet"));
            return false;
        }
        session.onAdmitted(sequence);
        return true;
    }

    /** This host's layout may be out of date. So a problem is final only after the placement has answered. */
    private void prepare(EndpointSession session, long sequence, String problem) {
        CompletableFuture<Optional<String>> asked = session.preparationOf(sequence);
        if (asked != null && asked.isDone()) {
            Optional<String> obstacle = asked.join().map(ClientRefusals::transactionsUnavailable);
            session.admission.reject(sequence, obstacle.orElse(problem));
            return;
        }
        if (preparation.isDone()) {
            preparation = host.prepareTransactions();
        }
        session.defer(sequence, preparation);
    }

    /** Returns whether the rights in all groups are known. Otherwise asks the guard for the missing ones. */
    boolean checkRights(List<Integer> groups) {
        if (!login.checksGroups()) {
            return true;
        }
        // The layout must show a group, because its rights are those of its root.
        return host.firstMissing(groups) == 0 && login.checkGroups(groups, host::rootOf);
    }

    /** Returns why the client may not use one of the groups, or null. Call {@link #checkRights} first. */
    @Nullable
    String denialOf(List<Integer> groups) {
        for (int group : groups) {
            String denial = login.denialOf(group, "a transaction", ClientRight.WRITE);
            if (denial != null) {
                return denial;
            }
        }
        return null;
    }
}
