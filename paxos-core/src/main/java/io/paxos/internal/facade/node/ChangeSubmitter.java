// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.MembershipChange;
import io.paxos.MembershipOutcome;
import io.paxos.MembershipOutcome.Reason;
import io.paxos.internal.base.jvm.CommandFuture;
import io.paxos.internal.facade.Timeouts;
import io.paxos.internal.node.apply.NodeAddress;
import io.paxos.internal.node.driver.member.ChangeOutcome;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.node.driver.member.MembershipEdits.Edit;
import io.paxos.internal.node.driver.member.MembershipEdits.EditKind;
import io.paxos.internal.node.runtime.NodeRuntime;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Checks a membership change, passes it to the runtime and converts its outcome. */
record ChangeSubmitter(NodeRuntime runtime, Transport transport) {

    CompletableFuture<MembershipOutcome> submit(MembershipChange change, Duration timeout) {
        long timeoutMillis = Timeouts.millisOf(timeout);
        MembershipEdits request;
        try {
            request = requestOf(change);
        } catch (IllegalArgumentException invalid) {
            return CompletableFuture.completedFuture(
                    new MembershipOutcome.Refused(Reason.INVALID, String.valueOf(invalid.getMessage())));
        }
        return CommandFuture.following(runtime.changes()
                .request(request, timeoutMillis)
                .thenApply(outcome -> convert(change, outcome.orElse(null))));
    }

    private static MembershipOutcome convert(MembershipChange change, @Nullable ChangeOutcome outcome) {
        if (outcome instanceof ChangeOutcome.Done done) {
            return new MembershipOutcome.Done(done.membership().version(), done.slot());
        }
        if (outcome instanceof ChangeOutcome.Refused refused) {
            return new MembershipOutcome.Refused(Reason.valueOf(refused.reason().name()), refused.detail());
        }
        if (outcome instanceof ChangeOutcome.Open open) {
            return new MembershipOutcome.Unknown(
                    change, Reason.valueOf(open.reason().name()), open.detail());
        }
        // The node has stopped. Report Unknown instead of Refused, because an earlier attempt may still take effect.
        return new MembershipOutcome.Unknown(
                change, Reason.CLOSED, "this node has stopped; submit the same change through another member");
    }

    /** Returns the driver's form of this change, or throws {@link IllegalArgumentException} if it is malformed. */
    private MembershipEdits requestOf(MembershipChange change) {
        if (change.baseVersion() == 0) {
            throw new IllegalArgumentException(
                    "the change is based on version 0, which means that no membership was known;"
                            + " use the status of a member");
        }
        change.addresses().forEach((node, address) -> {
            NodeAddress.requireValid(address);
            if (!address.isEmpty()) {
                TransportExtensions.of(transport).checkAddress(address);
            }
            if (change.edits().stream().noneMatch(edit -> edit.node().equals(node))) {
                throw new IllegalArgumentException("the change has an address for " + node + ", but does not edit it");
            }
        });
        List<Edit> editsWithAddresses = change.edits().stream()
                .map(edit -> new Edit(
                        EditKind.valueOf(edit.kind().name()),
                        edit.node(),
                        change.addresses().getOrDefault(edit.node(), "")))
                .toList();
        return new MembershipEdits(
                change.baseVersion(), editsWithAddresses, change.quorums().orElse(null), change.isForced());
    }
}
