// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.paxos.LogOrigin;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.wire.ClientMessage.LeaderHint;
import io.paxos.transport.netty.internal.wire.ClientMessage.LoggedIn;

/** Encodes the bodies of the messages that carry no commands, reads or pages. */
final class ControlFields {

    private final FieldBuffer out = FieldBuffer.empty();

    private ControlFields() {}

    static byte[] encode(ClientMessage message) {
        ControlFields fields = new ControlFields();
        fields.putConnectionMessage(message);
        return fields.out.toArray();
    }

    private void putConnectionMessage(ClientMessage message) {
        switch (message) {
            case ClientMessage.Hello hello -> {
                out.putShort(hello.versionMin()).putShort(hello.versionMax()).putInt(hello.frameBytesMax());
                putText(hello.cluster());
                putText(hello.name());
            }
            case ClientMessage.Welcome welcome -> {
                out.putShort(welcome.version());
                putText(welcome.cluster());
                out.putNode(welcome.node());
                out.putInt(welcome.frameBytesMax())
                        .putInt(welcome.commandsMax())
                        .putInt(welcome.bytesMax());
                out.putInt(welcome.readsMax()).putInt(welcome.commandBytesMax());
                out.putLong(welcome.agreedTimeMillis());
                putHint(welcome.leader());
            }
            case ClientMessage.Refusal refusal -> {
                out.putByte(refusal.reason().code());
                putText(refusal.text());
            }
            case ClientMessage.Login login -> {
                putText(login.user());
                out.putBytes(login.password());
            }
            case LoggedIn loggedIn -> out.putByte(ClientFields.RIGHTS.indexOf(loggedIn.right()) + 1);
            case ClientMessage.Leader leader -> putHint(leader.leader());
            case ClientMessage.Founded founded -> out.putFounding(founded.founding());
            case ClientMessage.Ping ping -> out.putLong(ping.nonce());
            case ClientMessage.Pong pong -> out.putLong(pong.nonce()).putLong(pong.agreedTimeMillis());
            case ClientMessage.Time time -> out.putLong(time.micros());
            case ClientMessage.Epochs report ->
                out.putFounding(report.log()).putRaw(report.epochs().encode());
            default -> putSessionMessage(message);
        }
    }

    private void putSessionMessage(ClientMessage message) {
        switch (message) {
            case ClientMessage.Attach attach -> out.putSession(attach.session()).putLong(attach.boot());
            case ClientMessage.Attached attached ->
                out.putSession(attached.session()).putLong(attached.due()).putLong(attached.agreedTimeMillis());
            case ClientMessage.Detach detach -> out.putSession(detach.session());
            case ClientMessage.Gap gap -> out.putSession(gap.session()).putLong(gap.due());
            case ClientMessage.Refused refused ->
                out.putSession(refused.session()).putLong(refused.first()).putByte(ClientFields.codeOf(refused.why()));
            case ClientMessage.Ended ended -> {
                out.putSession(ended.session());
                putText(ended.text());
            }
            case ClientMessage.Rejected rejected -> {
                out.putSession(rejected.session()).putLong(rejected.sequence()).putBoolean(rejected.neverForwarded());
                putText(rejected.text());
            }
            default -> putReaderMessage(message);
        }
    }

    private void putReaderMessage(ClientMessage message) {
        switch (message) {
            case ClientMessage.Subscribe subscribe ->
                out.putLong(subscribe.id()).putBytes(subscribe.query());
            case ClientMessage.Unsubscribe unsubscribe -> out.putLong(unsubscribe.id());
            case ClientMessage.Fetch fetch ->
                out.putLong(fetch.id()).putPosition(fetch.from()).putInt(fetch.waitMillis());
            case ClientMessage.Locate locate -> out.putLong(locate.id()).putBoolean(locate.isEnd());
            case ClientMessage.Hold hold -> {
                Position from = hold.from();
                out.putLong(hold.id());
                putText(hold.name().text());
                out.putLong(from == null ? 0 : from.slot()).putInt(from == null ? 0 : from.index());
                out.putFounding(hold.log());
            }
            default -> putGroupMessage(message);
        }
    }

    private void putGroupMessage(ClientMessage message) {
        switch (message) {
            case ClientMessage.Group group -> out.putInt(group.number());
            case ClientMessage.RoutesWanted wanted ->
                out.putLong(wanted.knownRevision()).putLong(wanted.confirmation());
            case ClientMessage.Routes routes -> {
                out.putLong(routes.revision()).putLong(routes.confirmation());
                out.putList(routes.hosts(), this::putHost).putList(routes.groups(), this::putGroup);
                if (routes.slot() > 0) {
                    out.putLong(routes.slot()).putRaw(routes.epochs().encode());
                }
            }
            case ClientMessage.Await await ->
                out.putLong(await.id()).putPosition(await.transaction()).putInt(await.timeoutMillis());
            case ClientMessage.Join join -> out.putFounding(join.founding());
            case ClientMessage.Joined joined -> {
                out.putFounding(joined.founding()).putInt(joined.readsMax()).putInt(joined.commandBytesMax());
                out.putNode(joined.leader());
            }
            case ClientMessage.NotHosted notHosted -> out.putFounding(notHosted.founding());
            default -> throw new IllegalStateException("there is no encoding for " + message);
        }
    }

    /** A host has the encoding of a leader. */
    private void putHost(HostRoute host) {
        Address address = host.address() == null ? new Address("", 0) : host.address();
        putHint(new LeaderHint(host.node(), address.host(), address.port()));
    }

    /** A negated number announces the root, the parent and the slot of a child. */
    private void putGroup(GroupRoute group) {
        if (group.isChild()) {
            LogOrigin origin = group.origin();
            out.putInt(-group.number()).putInt(group.root());
            out.putInt(origin == null ? 0 : origin.parent()).putLong(origin == null ? 0 : origin.slot());
        } else {
            out.putInt(group.number());
        }
        out.putFounding(group.founding()).putShort(group.firstHashSlot()).putShort(group.hashSlotCount());
        out.putList(group.voters(), out::putNode).putList(group.learners(), out::putNode);
    }

    private void putHint(LeaderHint hint) {
        out.putNode(hint.node());
        putText(hint.host());
        out.putShort(hint.port());
    }

    private void putText(String text) {
        out.putRaw(ClientFields.encode(text));
    }
}
