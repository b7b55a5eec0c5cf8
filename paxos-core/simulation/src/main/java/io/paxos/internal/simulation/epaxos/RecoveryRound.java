// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

import io.paxos.internal.simulation.epaxos.EPaxosMessage.Accept;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Answer;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Promise;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Recover;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Rivals;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Validate;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.WidelySupported;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds a safe proposal for an instance whose coordinator may have failed.
 *
 * <p>An accepted proposal wins, as in Paxos. Otherwise the coordinator may have committed its first proposal on the
 * fast path. A majority cannot always tell. That proposal is safe unless a {@linkplain InstanceTable#rivalsOf rival} is
 * committed. So the round asks for the rivals, and waits for their outcome. It drops the command as soon as it can rule
 * out the fast path.
 */
final class RecoveryRound implements Round {

    private final Quorums quorums;
    private final InstanceTable table;
    private final Set<InstanceId> widelySupported;
    private final Recover request;
    private final InstanceId id;

    /** The states of the first majority that has promised. */
    private final Map<Integer, Instance> majority = new TreeMap<>();

    private final BitSet validators = new BitSet();
    private final Set<InstanceId> rivals = new TreeSet<>();

    /** Null until the validation begins. */
    private @Nullable Validate validation;

    private int supporters;

    /** @param widelySupported the replica's growing set of the instances that it knows as {@link WidelySupported} */
    RecoveryRound(Quorums quorums, InstanceTable table, Set<InstanceId> widelySupported, Recover request) {
        this.quorums = quorums;
        this.table = table;
        this.widelySupported = widelySupported;
        this.request = request;
        this.id = request.id();
    }

    @Override
    public Recover request() {
        return request;
    }

    @Override
    public @Nullable EPaxosMessage onAnswer(int from, Answer answer) {
        if (answer instanceof Promise promise && majority.size() < quorums.majority()) {
            majority.put(from, promise.state());
            return majority.size() < quorums.majority() ? null : choose();
        }
        if (answer instanceof Promise late) {
            return proposalWithoutValidation(Map.of(from, late.state()));
        }
        return answer instanceof Rivals found && majority.containsKey(from) && !validators.get(from)
                ? onRivals(from, found)
                : null;
    }

    private EPaxosMessage choose() {
        Accept certain = proposalWithoutValidation(majority);
        List<Instance> supporting =
                majority.values().stream().filter(Instance::supportsFastPath).toList();
        supporters = supporting.size();
        if (certain != null) {
            return certain;
        }
        if (supporters < quorums.overlap()) {
            return dropCommand();
        }
        validation = new Validate(id, request.ballot(), supporting.get(0).proposal());
        return validation;
    }

    private @Nullable Accept proposalWithoutValidation(Map<Integer, Instance> states) {
        Optional<Instance> accepted = states.values().stream()
                .filter(state -> state.phase() == Instance.Phase.ACCEPTED)
                .max(Comparator.comparingInt(Instance::acceptedAt));
        if (accepted.isPresent()) {
            return propose(accepted.get().proposal());
        }
        // The coordinator has not committed, and its promise closes the fast path.
        return states.containsKey(id.coordinator()) ? dropCommand() : null;
    }

    private @Nullable EPaxosMessage onRivals(int from, Rivals found) {
        validators.set(from);
        rivals.addAll(found.rivals());
        // With so few supporters, a fast quorum would include all replicas outside this majority. But a rival's
        // coordinator cannot be a supporter, because one of the two would then depend on the other.
        boolean lacksFastQuorum = supporters == quorums.overlap()
                && rivals.stream().anyMatch(rival -> !majority.containsKey(rival.coordinator()));
        if (found.isOneCommitted() || lacksFastQuorum) {
            return dropCommand();
        }
        EPaxosMessage decision = poll();
        return decision == null && isWaiting() ? onTimeout() : decision;
    }

    private boolean isWaiting() {
        return validators.cardinality() == quorums.majority();
    }

    @Override
    public @Nullable EPaxosMessage poll() {
        if (validation == null || !isWaiting()) {
            return null;
        }
        rivals.removeIf(rival -> table.get(rival).isCommitted() && !table.ignores(rival, id));
        if (rivals.isEmpty()) {
            return propose(validation.proposal());
        }
        boolean hasLost =
                rivals.stream().anyMatch(rival -> table.get(rival).isCommitted() || widelySupported.contains(rival));
        return hasLost ? dropCommand() : null;
    }

    /** Two recoveries can wait for each other. Wide support, or the promise of a coordinator, then ends one of them. */
    @Override
    public EPaxosMessage onTimeout() {
        if (isWaiting()) {
            return supporters > quorums.overlap() ? new WidelySupported(id) : request;
        }
        return validation == null ? request : validation;
    }

    private Accept dropCommand() {
        return propose(Proposal.noOp(quorums.replicas()));
    }

    private Accept propose(Proposal proposal) {
        return new Accept(id, request.ballot(), proposal);
    }
}
