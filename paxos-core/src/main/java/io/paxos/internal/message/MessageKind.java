// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.message;

import io.paxos.internal.message.Message.RefusalReason;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The wire code and field layout of each message. Codes never change and are never reused. {@code FrameCodecTest} fails
 * for a message without an entry. {@code docs/reference/wire-format.md} describes the layouts.
 */
@SuppressWarnings("ImmutableEnumChecker") // its functions hold no state
enum MessageKind {
    FOUNDING_GREETING(
            1,
            Message.FoundingGreeting.class,
            (m, out) -> out.putFoundingId(m.adopted()).putLong(m.configuration()),
            in -> new Message.FoundingGreeting(in.getFoundingId(), in.getLong())),
    FOUNDING_OFFER(
            2,
            Message.FoundingOffer.class,
            (m, out) -> out.putFounding(m.founding()),
            in -> new Message.FoundingOffer(in.getFounding())),
    FOUNDING_ADOPTED(
            3,
            Message.FoundingAdopted.class,
            (m, out) -> out.putFoundingId(m.id()),
            in -> new Message.FoundingAdopted(in.getFoundingId())),
    FOUNDING_ACTIVATION(
            4,
            Message.FoundingActivation.class,
            (m, out) -> out.putFoundingId(m.id()),
            in -> new Message.FoundingActivation(in.getFoundingId())),
    FOUNDING_REFUSAL(
            5,
            Message.FoundingRefusal.class,
            (m, out) -> out.putFoundingId(m.id()),
            in -> new Message.FoundingRefusal(in.getFoundingId())),
    FOLLOW_REQUEST(
            6,
            Message.FollowRequest.class,
            (m, out) -> out.putFoundingId(m.adopted()),
            in -> new Message.FollowRequest(in.getFoundingId())),
    FOLLOW_ANSWER(
            7,
            Message.FollowAnswer.class,
            (m, out) -> out.putFounding(m.founding()).putBallot(m.leader()).putLong(m.knownChosen()),
            in -> new Message.FollowAnswer(in.getFounding(), in.getBallot(), in.getLong())),

    CANVASS(
            16,
            Message.Canvass.class,
            (m, out) -> out.putLong(m.nonce()).putLong(m.knownChosen()),
            in -> new Message.Canvass(in.getLong(), in.getLong())),
    CANVASS_REPLY(
            17,
            Message.CanvassReply.class,
            (m, out) -> out.putLong(m.nonce())
                    .putBoolean(m.granted())
                    .putBallot(m.promised())
                    .putBallot(m.leader())
                    .putLong(m.knownChosen()),
            in -> new Message.CanvassReply(
                    in.getLong(), in.getBoolean(), in.getBallot(), in.getBallot(), in.getLong())),

    PREPARE(
            32,
            Message.Prepare.class,
            (m, out) -> out.putBallot(m.ballot()).putLong(m.attempt()).putLong(m.from()),
            in -> new Message.Prepare(in.getBallot(), in.getLong(), in.getLong())),
    PROMISE(
            33,
            Message.Promise.class,
            (m, out) -> out.putBallot(m.ballot())
                    .putLong(m.attempt())
                    .putRange(m.covered())
                    .putLong(m.floor())
                    .putLong(m.knownChosen())
                    .putProposals(m.votes())
                    .putProposals(m.chosen())
                    .putRanges(m.unknown()),
            in -> new Message.Promise(
                    in.getBallot(),
                    in.getLong(),
                    in.getRange(),
                    in.getLong(),
                    in.getLong(),
                    in.getProposals(),
                    in.getProposals(),
                    in.getRanges())),

    ACCEPT(
            48,
            Message.Accept.class,
            (m, out) -> out.putProposal(m.proposal()),
            in -> new Message.Accept(in.getProposal())),
    ACCEPTED(
            49,
            Message.Accepted.class,
            (m, out) -> out.putBallot(m.ballot())
                    .putRange(m.slots())
                    .putBallot(m.promised())
                    .putLong(m.knownChosen()),
            in -> new Message.Accepted(in.getBallot(), in.getRange(), in.getBallot(), in.getLong())),
    REJECTED(
            50,
            Message.Rejected.class,
            (m, out) -> out.putBallot(m.ballot())
                    .putLong(m.attempt())
                    .putLong(m.slot())
                    .putBallot(m.promised())
                    .putBallot(m.leader())
                    .putLong(m.knownChosen()),
            in -> new Message.Rejected(
                    in.getBallot(), in.getLong(), in.getLong(), in.getBallot(), in.getBallot(), in.getLong())),

    HEARTBEAT(
            64,
            Message.Heartbeat.class,
            (m, out) -> out.putBallot(m.ballot())
                    .putLong(m.sequence())
                    .putBoolean(m.hasQuorum())
                    .putLong(m.knownChosen()),
            in -> new Message.Heartbeat(in.getBallot(), in.getLong(), in.getBoolean(), in.getLong())),
    HEARTBEAT_ACK(
            65,
            Message.HeartbeatAck.class,
            (m, out) -> out.putBallot(m.ballot())
                    .putLong(m.sequence())
                    .putBallot(m.promised())
                    .putBallot(m.leader())
                    .putLong(m.knownChosen())
                    .putBoolean(m.fit()),
            in -> new Message.HeartbeatAck(
                    in.getBallot(), in.getLong(), in.getBallot(), in.getBallot(), in.getLong(), in.getBoolean())),
    CHOSEN_NOTICE(
            66,
            Message.ChosenNotice.class,
            (m, out) -> out.putBallot(m.ballot()).putRange(m.slots()).putLong(m.knownChosen()),
            in -> new Message.ChosenNotice(in.getBallot(), in.getRange(), in.getLong())),
    LEADERSHIP_OFFER(
            67,
            Message.LeadershipOffer.class,
            (m, out) -> out.putBallot(m.ballot()).putLong(m.nonce()).putLong(m.knownChosen()),
            in -> new Message.LeadershipOffer(in.getBallot(), in.getLong(), in.getLong())),

    CATCH_UP_REQUEST(
            80,
            Message.CatchUpRequest.class,
            (m, out) -> out.putLong(m.nonce()).putRange(m.slots()).putLong(m.knownChosen()),
            in -> new Message.CatchUpRequest(in.getLong(), in.getRange(), in.getLong())),
    CATCH_UP_PAGE(
            81,
            Message.CatchUpPage.class,
            (m, out) -> out.putLong(m.nonce())
                    .putLong(m.from())
                    .putProposals(m.chosen())
                    .putLong(m.floor())
                    .putLong(m.knownChosen()),
            in -> new Message.CatchUpPage(in.getLong(), in.getLong(), in.getProposals(), in.getLong(), in.getLong())),
    SNAPSHOT_REQUEST(
            82,
            Message.SnapshotRequest.class,
            (m, out) -> out.putLong(m.nonce())
                    .putSnapshotId(m.wanted())
                    .putLong(m.offset())
                    .putInt(m.length()),
            in -> new Message.SnapshotRequest(in.getLong(), in.getSnapshotId(), in.getLong(), in.getInt())),
    SNAPSHOT_PIECE(
            83,
            Message.SnapshotPiece.class,
            (m, out) -> out.putLong(m.nonce())
                    .putSnapshotId(m.id())
                    .putLong(m.offset())
                    .putValue(m.piece()),
            in -> new Message.SnapshotPiece(in.getLong(), in.getSnapshotId(), in.getLong(), in.getValue())),
    CHOSEN_VALUES(
            84,
            Message.ChosenValues.class,
            (m, out) -> out.putProposals(m.chosen()).putLong(m.knownChosen()),
            in -> new Message.ChosenValues(in.getProposals(), in.getLong())),
    LEARNED(
            85,
            Message.Learned.class,
            (m, out) -> out.putLong(m.knownChosen()),
            in -> new Message.Learned(in.getLong())),

    READ_ROUND(
            90,
            Message.ReadRound.class,
            (m, out) -> out.putBallot(m.ballot()).putLong(m.round()).putLong(m.leaseMillis()),
            in -> new Message.ReadRound(in.getBallot(), in.getLong(), in.getLong())),
    READ_ROUND_ANSWER(
            91,
            Message.ReadRoundAnswer.class,
            (m, out) -> out.putBallot(m.ballot()).putLong(m.round()).putBoolean(m.granted()),
            in -> new Message.ReadRoundAnswer(in.getBallot(), in.getLong(), in.getBoolean())),
    READ_POINT_REQUEST(
            92,
            Message.ReadPointRequest.class,
            (m, out) -> out.putByte(m.relays()).putNode(m.origin()).putLong(m.nonce()),
            in -> new Message.ReadPointRequest(in.getByte(), in.getNode(), in.getLong())),
    READ_POINT_ANSWER(
            93,
            Message.ReadPointAnswer.class,
            (m, out) -> out.putNode(m.origin())
                    .putLong(m.nonce())
                    .putBallot(m.ballot())
                    .putLong(m.point()),
            in -> new Message.ReadPointAnswer(in.getNode(), in.getLong(), in.getBallot(), in.getLong())),
    LEASE_SURRENDER(
            94,
            Message.LeaseSurrender.class,
            (m, out) -> out.putBallot(m.ballot()),
            in -> new Message.LeaseSurrender(in.getBallot())),

    FORWARD(
            96,
            Message.Forward.class,
            (m, out) -> out.putByte(m.relays()).putCommands(m.commands()),
            in -> new Message.Forward(in.getByte(), in.getCommands())),
    FORWARD_REFUSED(
            97,
            Message.ForwardRefused.class,
            (m, out) -> out.putByte(codeOf(m.reason()))
                    .putLong(m.firstSequence())
                    .putMember(m.origin())
                    .putBallot(m.leader())
                    .putLong(m.knownChosen()),
            in -> new Message.ForwardRefused(reasonIn(in), in.getLong(), in.getMember(), in.getBallot(), in.getLong())),
    CLIENT_REFUSED(
            98,
            Message.ClientRefused.class,
            (m, out) -> out.putByte(codeOf(m.reason()))
                    .putLong(m.session().owner())
                    .putLong(m.session().tag())
                    .putLong(m.firstSequence())
                    .putBallot(m.leader())
                    .putLong(m.knownChosen()),
            in -> new Message.ClientRefused(
                    reasonIn(in),
                    new SessionId(in.getLong(), in.getLong()),
                    in.getLong(),
                    in.getBallot(),
                    in.getLong())),

    // The code 104 is reserved. Release 0.1 has used it.
    STATE_HASHES(
            105,
            2,
            Message.StateHashes.class,
            (m, out) -> out.putLong(m.slot())
                    .putInt(m.release())
                    .putHash(m.log())
                    .putHash(m.results())
                    .putHash(m.digest())
                    .putBoolean(m.wantsReply()),
            in -> new Message.StateHashes(
                    in.getLong(), in.getInt(), in.getHash(), in.getHash(), in.getHash(), in.getBoolean())),

    REMEMBERED(
            112,
            Message.Remembered.class,
            (m, out) -> out.putBallot(m.promised()).putLong(m.slot()).putBallot(m.voted()),
            in -> new Message.Remembered(in.getBallot(), in.getLong(), in.getBallot())),
    ADMISSION(
            120,
            3,
            Message.Admission.class,
            (m, out) -> out.putFounding(m.founding()),
            in -> new Message.Admission(in.getFounding())),
    PROGRESS_REQUEST(
            121,
            3,
            Message.ProgressRequest.class,
            (m, out) -> out.putLong(m.knownChosen()),
            in -> new Message.ProgressRequest(in.getLong())),
    DURABLE_PROGRESS(
            122,
            3,
            Message.DurableProgress.class,
            (m, out) -> out.putLong(m.knownChosen())
                    .putInt(m.featureLevel())
                    .putBallot(m.promised())
                    .putLong(m.snapshotBytesReceived())
                    .putLong(m.snapshotBytes()),
            in -> new Message.DurableProgress(in.getLong(), in.getInt(), in.getBallot(), in.getLong(), in.getLong())),
    CHANGE_REQUEST(
            123,
            3,
            Message.ChangeRequest.class,
            (m, out) -> out.putByte(m.relays())
                    .putNode(m.origin())
                    .putLong(m.nonce())
                    .putBoolean(m.force())
                    .putMembership(m.next()),
            in -> new Message.ChangeRequest(
                    in.getByte(), in.getNode(), in.getLong(), in.getBoolean(), in.getMembership())),
    CHANGE_ANSWER(
            124,
            3,
            Message.ChangeAnswer.class,
            (m, out) -> out.putNode(m.origin())
                    .putLong(m.nonce())
                    .putByte(m.reason().code())
                    .putLong(m.version())
                    .putNode(m.node())
                    .putLong(m.lag()),
            in -> new Message.ChangeAnswer(
                    in.getNode(),
                    in.getLong(),
                    in.getCoded("change obstacle", ChangeObstacle.values(), ChangeObstacle::code),
                    in.getLong(),
                    in.getNode(),
                    in.getLong())),

    RECEIVING(130, 4, Message.Receiving.class, (m, out) -> {}, in -> new Message.Receiving()),
    ADDRESSES(
            131,
            4,
            Message.Addresses.class,
            (m, out) -> out.putAddresses(m.known()).putBoolean(m.wantsReply()),
            in -> new Message.Addresses(in.getAddresses(), in.getBoolean())),
    MEMBER_STATE(
            132,
            4,
            Message.MemberState.class,
            (m, out) -> out.putInt(m.release())
                    .putLong(m.applied())
                    .putBoolean(m.canLead())
                    .putBoolean(m.wantsReply()),
            in -> new Message.MemberState(in.getInt(), in.getLong(), in.getBoolean(), in.getBoolean())),
    SNAPSHOT_ORDER(
            133,
            4,
            Message.SnapshotOrder.class,
            (m, out) -> out.putLong(m.nonce()).putLong(m.slot()),
            in -> new Message.SnapshotOrder(in.getLong(), in.getLong())),
    SNAPSHOT_PENDING(
            134,
            4,
            Message.SnapshotPending.class,
            (m, out) -> out.putLong(m.nonce()),
            in -> new Message.SnapshotPending(in.getLong())),
    BEAT(
            140,
            5,
            Message.Beat.class,
            (m, out) -> out.putCount(m.sent())
                    .putCount(m.received())
                    .putBoolean(m.isCrowded())
                    .putBoolean(m.isLagging())
                    .putLong(m.afterChange())
                    .putClaims(m.claims()),
            in -> new Message.Beat(
                    in.getCount(), in.getCount(), in.getBoolean(), in.getBoolean(), in.getLong(), in.getClaims())),
    RELAYED(
            141,
            5,
            Message.Relayed.class,
            (m, out) -> out.putBoolean(m.isAnswer())
                    .putLong(m.callerEnd())
                    .putLong(m.serverEnd())
                    .putLong(m.offset())
                    .putLong(m.acknowledged())
                    .putValue(m.chunk())
                    .putLong(m.seenMicros()),
            in -> new Message.Relayed(
                    in.getBoolean(),
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    in.getValue(),
                    in.getLong())),
    CLOCK_READING(
            142,
            5,
            Message.ClockReading.class,
            (m, out) -> out.putLong(m.askedMicros()).putLong(m.epochMicros()),
            in -> new Message.ClockReading(in.getLong(), in.getLong())),
    READER_REPORT(
            143,
            5,
            Message.ReaderReport.class,
            (m, out) -> out.putBallot(m.ballot())
                    .putLong(m.tenure().process())
                    .putLong(m.tenure().number())
                    .putLong(m.received())
                    .putBoolean(m.asks())
                    .putLong(m.sentMillis()),
            in -> new Message.ReaderReport(in.getBallot(), tenureIn(in), in.getLong(), in.getBoolean(), in.getLong())),
    READER_GRANT(
            144,
            5,
            Message.ReaderGrant.class,
            (m, out) -> out.putBallot(m.ballot())
                    .putLong(m.tenure().process())
                    .putLong(m.tenure().number())
                    .putLong(m.askedMillis())
                    .putLong(m.leaseMillis())
                    .putLong(m.point()),
            in -> new Message.ReaderGrant(in.getBallot(), tenureIn(in), in.getLong(), in.getLong(), in.getLong())),
    WITNESS_STATE(
            145,
            5,
            Message.WitnessState.class,
            (m, out) -> out.putLong(m.floor()).putByte(codeOf(m.level())).putNode(m.awaited()),
            in -> new Message.WitnessState(in.getLong(), levelIn(in), in.getNode())),
    STORED_SKIPS(
            160,
            6,
            Message.StoredSkips.class,
            (m, out) -> out.putSkips(m.skips()).putBoolean(m.wantsReply()),
            in -> new Message.StoredSkips(in.getSkips(), in.getBoolean())),
    LIMITED_STATE(
            161,
            6,
            Message.LimitedState.class,
            (m, out) -> MEMBER_STATE.write(m.state(), out.putInt(m.automaticReleaseMax())),
            in -> new Message.LimitedState(in.getInt(), (Message.MemberState) MEMBER_STATE.read(in))),
    SETTINGS(
            167,
            7,
            Message.Settings.class,
            (m, out) -> out.putInt(m.batchBytesMax()).putSettings(m.values()).putBoolean(m.wantsReply()),
            in -> new Message.Settings(in.getInt(), in.getSettings(), in.getBoolean())),
    PREFIX_AGE(
            168,
            7,
            Message.PrefixAge.class,
            (m, out) -> out.putLong(m.knownChosen()).putLong(m.millis()),
            in -> new Message.PrefixAge(in.getLong(), in.getLong())),
    FAILED_AT(
            169,
            7,
            Message.FailedAt.class,
            (m, out) -> out.putLong(m.position().slot()).putInt(m.position().index()),
            in -> new Message.FailedAt(new Position(in.getLong(), in.getInt()))),
    COMPARISON_ORDER(
            170,
            7,
            Message.ComparisonOrder.class,
            (m, out) -> out.putLong(m.slot()).putBoolean(m.savesState()),
            in -> new Message.ComparisonOrder(in.getLong(), in.getBoolean())),
    COMPARISON_ANSWER(
            171,
            7,
            Message.ComparisonAnswer.class,
            (m, out) -> out.putLong(m.slot())
                    .putInt(m.release())
                    .putHash(m.digest())
                    .putHash(m.results())
                    .putHash(m.encoded())
                    .putHash(m.unordered())
                    .putBoolean(m.savesState())
                    .putInt(m.costMillis()),
            in -> new Message.ComparisonAnswer(
                    in.getLong(),
                    in.getInt(),
                    in.getHash(),
                    in.getHash(),
                    in.getHash(),
                    in.getHash(),
                    in.getBoolean(),
                    in.getInt())),
    DECLARATION(
            172,
            7,
            Message.Declaration.class,
            (m, out) -> out.putNodes(m.voters()).putNodes(m.heardVoters()).putBoolean(m.hasVoted()),
            in -> new Message.Declaration(in.getNodes(), in.getNodes(), in.getBoolean())),
    WITHHELD_ANSWER(
            180,
            8,
            Message.WithheldAnswer.class,
            (m, out) -> COMPARISON_ANSWER.write(m.answer(), out),
            in -> new Message.WithheldAnswer((Message.ComparisonAnswer) COMPARISON_ANSWER.read(in)));

    private static final MessageKind[] ALL = values();

    private final int code;
    private final int version;
    private final Class<? extends Message> type;
    private final BiConsumer<Message, FieldSink> writer;
    private final Function<FieldSource, Message> reader;

    <M extends Message> MessageKind(
            int code, Class<M> type, BiConsumer<M, FieldSink> writer, Function<FieldSource, M> reader) {
        this(code, FrameFormat.VERSION, type, writer, reader);
    }

    <M extends Message> MessageKind(
            int code, int version, Class<M> type, BiConsumer<M, FieldSink> writer, Function<FieldSource, M> reader) {
        this.code = code;
        this.version = version;
        this.type = type;
        this.writer = (message, out) -> writer.accept(type.cast(message), out);
        this.reader = reader::apply;
    }

    int code() {
        return code;
    }

    /** The frame version that introduced this layout. */
    int version() {
        return version;
    }

    Class<? extends Message> type() {
        return type;
    }

    void write(Message message, FieldSink out) {
        writer.accept(message, out);
    }

    Message read(FieldSource in) {
        return reader.apply(in);
    }

    static MessageKind of(Message message) {
        for (MessageKind kind : ALL) {
            if (kind.type == message.getClass()) {
                return kind;
            }
        }
        throw new IllegalStateException("message " + message.getClass().getName() + " has no binary form");
    }

    /** Returns the kind with this code and frame version, or null if there is none. */
    static @Nullable MessageKind find(int code, int version) {
        for (MessageKind kind : ALL) {
            if (kind.code == code && kind.version == version) {
                return kind;
            }
        }
        return null;
    }

    /** Like {@link #find}, but refuses an unknown kind. */
    static MessageKind require(int code, int version) {
        MessageKind kind = find(code, version);
        if (kind == null) {
            throw new MalformedFrameException("frame kind: " + code + " is unknown in frame version " + version);
        }
        return kind;
    }

    /** The code of a reason; like the codes of messages it never changes. */
    static int codeOf(RefusalReason reason) {
        return switch (reason) {
            case NO_LEADER -> 1;
            case OVERLOADED -> 2;
        };
    }

    private static int codeOf(Message.WitnessLevel level) {
        return switch (level) {
            case HEALTHY -> 0;
            case NEARLY_FULL -> 1;
            case FULL -> 2;
            case INCOMPLETE -> 3;
        };
    }

    private static Message.WitnessLevel levelIn(FieldSource in) {
        return in.getCoded("witness level", Message.WitnessLevel.values(), MessageKind::codeOf);
    }

    private static Message.Tenure tenureIn(FieldSource in) {
        return new Message.Tenure(in.getLong(), in.getLong());
    }

    private static RefusalReason reasonIn(FieldSource in) {
        return in.getCoded("refusal reason", RefusalReason.values(), MessageKind::codeOf);
    }
}
