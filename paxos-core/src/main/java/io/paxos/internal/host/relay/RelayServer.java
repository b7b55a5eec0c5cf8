// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.base.admission.RefusalCause;
import io.paxos.internal.base.admission.RefusalTexts;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.internal.host.relay.RelayMessage.Answer;
import io.paxos.internal.host.relay.RelayMessage.Attach;
import io.paxos.internal.host.relay.RelayMessage.Call;
import io.paxos.internal.host.relay.RelayMessage.Ended;
import io.paxos.internal.host.relay.RelayMessage.Join;
import io.paxos.internal.host.relay.RelayMessage.Joined;
import io.paxos.internal.host.relay.RelayMessage.Leave;
import io.paxos.internal.host.relay.RelayMessage.Submit;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.FoundingId;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes the messages of one calling host to this host's replicas, and returns their answers. */
final class RelayServer {

    /** The refusal while a dormant replica starts. A caller that needs this particular host repeats its call. */
    static final String WAKING = RefusalTexts.textOf(RefusalCause.REPLICA_WAKING, "");

    private final RelayPorts ports;
    private final long wakeWaitMillis;
    private final Consumer<RelayMessage> answers;
    private final TreeMap<Long, ServedLink> links = new TreeMap<>();

    /** The actions that cancel the open calls, and the requests that wait for a wake. */
    private final TreeMap<Long, Runnable> calls = new TreeMap<>();

    RelayServer(RelayParts parts, Consumer<RelayMessage> answers) {
        this.ports = parts.ports();
        this.wakeWaitMillis = parts.settings().wakeWaitMillis();
        this.answers = answers;
    }

    /** @throws MalformedFrameException if a caller must not send the message */
    void receive(RelayMessage message) {
        ServedLink link = links.get(message.id());
        if (message instanceof Join join && link == null) {
            whenAwake(join.id(), join.group(), () -> join(join));
        } else if (message instanceof Call call) {
            whenAwake(call.id(), call.group(), () -> call(call));
        } else if (message instanceof Leave) {
            leave(message.id());
        } else if (!(message instanceof Attach || message instanceof Submit)) {
            throw new MalformedFrameException(
                    "a caller sends " + message.getClass().getSimpleName());
        } else if (link != null && message instanceof Attach attach) {
            link.attach(attach.session());
        } else if (link != null && message instanceof Submit submit) {
            link.submit(submit);
        }
    }

    /** Lets a request wait briefly for a dormant replica. Otherwise thousands of callers would poll all its hosts. */
    private void whenAwake(long id, int group, Runnable request) {
        if (isValid(group) && ports.isDormant(group) && ports.replica(group) == null) {
            calls.put(id, () -> {});
            ports.afterStart(group, wakeWaitMillis, () -> {
                if (calls.remove(id) != null) {
                    request.run();
                }
            });
        } else {
            request.run();
        }
    }

    private static boolean isValid(int group) {
        return group >= 1 && group <= PlacementSettings.GROUP_NUMBER_MAX;
    }

    /** Returns the replica of this log, or answers that there is none. */
    private @Nullable RelayTarget find(long id, int group, FoundingId founding) {
        boolean isValid = isValid(group);
        // The replica may finish its start, or begin to close, during the lookup.
        boolean wasDormant = isValid && ports.isDormant(group);
        RelayTarget replica = isValid ? ports.replica(group) : null;
        if (replica == null || !replica.founding().equals(founding)) {
            boolean isWaking = replica == null && isValid && (wasDormant || ports.isDormant(group));
            answers.accept(new Ended(id, isWaking ? WAKING : "its replica does not run"));
            return null;
        }
        return replica;
    }

    private void join(Join join) {
        RelayTarget replica = find(join.id(), join.group(), join.founding());
        if (replica != null) {
            links.put(join.id(), new ServedLink(join.id(), replica, ports, this::answerForLink));
            answers.accept(new Joined(join.id(), replica.commandBytesMax(), replica.release()));
        }
    }

    private void answerForLink(RelayMessage answer) {
        if (answer instanceof Ended) {
            leave(answer.id());
        }
        answers.accept(answer);
    }

    private void call(Call call) {
        RelayTarget replica = find(call.id(), call.group(), call.founding());
        if (replica == null) {
            return;
        }
        long id = call.id();
        var reply = new RelayTarget.Reply() {
            @Override
            public void answer(byte[] answer) {
                if (replica.answerLimit().tryKeep(answer.length)) {
                    ports.execute(() -> endCall(new Answer(id, answer)));
                    replica.answerLimit().onPassed(answer.length);
                } else {
                    unavailable("too many of its answers are in flight for its heap (-Xmx)");
                }
            }

            @Override
            public void unavailable(String reason) {
                ports.execute(() -> endCall(new Ended(id, reason)));
            }
        };
        Runnable cancel = RelayedExchange.serve(call.request(), replica, reply);
        calls.put(id, cancel == null ? replica.call(call.request(), call.timeoutMillis(), reply) : cancel);
    }

    private void endCall(RelayMessage answer) {
        if (calls.remove(answer.id()) != null) {
            answers.accept(answer);
        }
    }

    private void leave(long id) {
        ServedLink link = links.remove(id);
        if (link != null) {
            link.close();
        }
        Runnable cancel = calls.remove(id);
        if (cancel != null) {
            cancel.run();
        }
    }

    void close() {
        List.copyOf(links.keySet()).forEach(this::leave);
        List.copyOf(calls.keySet()).forEach(this::leave);
    }
}
