// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

import io.paxos.internal.simulation.epaxos.EPaxosMessage.Accept;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Accepted;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Commit;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.PreAccept;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.PreAccepted;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Promise;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Refused;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Request;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Rivals;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Validate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers the requests of all instances. A repeated request changes nothing. */
record InstanceAcceptor(InstanceTable table) {

    /** Returns null for a request that a later one of its ballot has overtaken. */
    @Nullable
    EPaxosMessage answer(Request request) {
        InstanceId id = request.id();
        int ballot = request.ballot();
        Instance known = table.get(id);
        if (known.isCommitted()) {
            return new Commit(id, known.proposal());
        }
        if (ballot < known.promised()) {
            return new Refused(id, known.promised());
        }
        if (request instanceof PreAccept first) {
            return preAccept(first);
        }
        if (request instanceof Accept accept) {
            table.put(id, known.accepted(ballot, accept.proposal()));
            return new Accepted(id, ballot);
        }
        if (request instanceof Validate validate) {
            // From now on, later conflicting commands depend on this one, or find it as their rival.
            table.put(id, known.withPromise(ballot).withOriginal(validate.proposal()));
            List<InstanceId> rivals = table.rivalsOf(id, validate.proposal());
            return new Rivals(
                    id, ballot, rivals, rivals.stream().map(table::get).anyMatch(Instance::isCommitted));
        }
        table.put(id, known.withPromise(ballot));
        return new Promise(id, ballot, known);
    }

    private @Nullable PreAccepted preAccept(PreAccept request) {
        InstanceId id = request.id();
        if (table.get(id).phase() == Instance.Phase.UNKNOWN) {
            table.put(id, Instance.preAccepted(request.proposal(), table.conflictsOf(id)));
        }
        Instance instance = table.get(id);
        return instance.phase() == Instance.Phase.PRE_ACCEPTED ? new PreAccepted(id, 0, instance.proposal()) : null;
    }
}
