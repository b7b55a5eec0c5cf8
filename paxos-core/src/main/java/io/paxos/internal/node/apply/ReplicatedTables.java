// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.base.admission.AgreedReleaseException;
import io.paxos.internal.base.admission.ReleaseCodec;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.EpochList;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.failure.Attendance;
import io.paxos.internal.node.failure.MissedSkipException;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.internal.session.SessionTable;
import io.paxos.internal.snapshot.CommitTimeSection;
import io.paxos.internal.snapshot.EpochSection;
import io.paxos.internal.snapshot.FormatSection;
import io.paxos.model.NodeId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The tables that every node derives from the log, besides the application's state. A snapshot or a store holds them,
 * after the sections of the {@link LogRules}. Used only by the applying thread.
 */
public final class ReplicatedTables {

    final SessionTable sessions;
    final NodeProcesses processes;

    /** Null until the log enables membership changes. Until then, snapshots omit it and keep their old format. */
    @Nullable
    MemberTable members;

    /** The commit time of the last applied slot, or 0 until a batch has a time of day. */
    long commitMicros;

    /** The release of the state machine that every member must have. It never falls. Any thread may read it. */
    volatile int agreedRelease = 1;

    /** Whether the log has switched to the formats and rules of version 0.7. That is permanent. */
    boolean usesNewFormats;

    /** Empty until the switch. A restored log and the child of a split begin their own list. */
    EpochList epochs = EpochList.EMPTY;

    /** A restored log and the child of a split begin with all directories in. */
    Attendance attendance = Attendance.ALL_IN;

    /** The calls that this state leaves out, although the slots that decide that are still to come. */
    final List<Skip> unconfirmedSkips = new ArrayList<>(0);

    /** Creates the tables of an empty log. */
    ReplicatedTables() {
        this(new SessionTable(), new NodeProcesses());
    }

    private ReplicatedTables(SessionTable sessions, NodeProcesses processes) {
        this.sessions = sessions;
        this.processes = processes;
    }

    /** Returns the tables of an empty log, and empties those of the rules. */
    static ReplicatedTables reset(LogRules rules) throws IOException {
        rules.readSections(ByteBuffer.allocate(0));
        return new ReplicatedTables();
    }

    /** Decodes tables, and passes the sections before them to the rules. */
    static ReplicatedTables decode(byte[] encoded, LogRules rules, boolean withMembers) throws IOException {
        ByteBuffer sections = ByteBuffer.wrap(encoded);
        rules.readSections(sections);
        long commitMicros = CommitTimeSection.read(sections);
        int agreedRelease = ReleaseCodec.readSection(sections);
        boolean usesNewFormats = FormatSection.read(sections);
        EpochList epochs = EpochSection.read(sections);
        Attendance attendance = Attendance.readSection(sections);
        List<Skip> unconfirmedSkips = SkipCodec.readSection(sections);
        byte[] rest =
                sections.position() == 0 ? encoded : Arrays.copyOfRange(encoded, sections.position(), encoded.length);
        var in = new DataInputStream(new ByteArrayInputStream(MemberTableCodec.strip(rest)));
        ReplicatedTables tables = new ReplicatedTables(SessionTable.readFrom(in), NodeProcesses.readFrom(in));
        tables.commitMicros = commitMicros;
        tables.agreedRelease = agreedRelease;
        tables.usesNewFormats = usesNewFormats;
        tables.epochs = epochs;
        tables.attendance = attendance;
        tables.unconfirmedSkips.addAll(unconfirmedSkips);
        tables.members = withMembers ? MemberTableCodec.read(rest) : null;
        return tables;
    }

    /**
     * Encodes the tables with which a new log continues this one. It inherits the sessions of clients, to detect their
     * repeated commands. Its members are new, and would mistake an inherited session for a later boot of themselves.
     */
    public byte[] encodeForNewLog(byte[] sections) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        try {
            out.write(sections);
            CommitTimeSection.write(commitMicros, out);
            ReleaseCodec.writeSection(agreedRelease, out);
            FormatSection.write(usesNewFormats, out);
            sessions.writeClientsTo(out);
        } catch (IOException impossible) {
            throw new IllegalStateException("a table in memory could not be written", impossible);
        }
        return bytes.toByteArray();
    }

    /** Measures the tables first, so that the cached results are copied only once. They can have 32 MiB. */
    byte[] encode(byte[] sections) {
        try {
            var counter = new DataOutputStream(OutputStream.nullOutputStream());
            writeTo(counter, sections);
            var bytes = new ByteArrayOutputStream(counter.size()) {
                byte[] filledBuffer() {
                    return buf;
                }
            };
            writeTo(new DataOutputStream(bytes), sections);
            return bytes.filledBuffer();
        } catch (IOException impossible) {
            throw new IllegalStateException("a table in memory could not be written", impossible);
        }
    }

    private void writeTo(DataOutputStream out, byte[] sections) throws IOException {
        out.write(sections);
        CommitTimeSection.write(commitMicros, out);
        ReleaseCodec.writeSection(agreedRelease, out);
        FormatSection.write(usesNewFormats, out);
        EpochSection.write(epochs, out);
        attendance.writeSection(out);
        SkipCodec.writeSection(unconfirmedSkips, out);
        if (members != null) {
            MemberTableCodec.write(members, out);
        }
        sessions.writeTo(out);
        processes.writeTo(out);
    }

    /** Applies a command that changes the members or the feature level. */
    void changeMembers(long slot, Command command, @Nullable Membership founding) {
        MemberTable before = members != null
                ? members
                : MemberTable.founded(Objects.requireNonNull(founding, "the founding membership was not set"));
        MemberTable after = before.after(slot, command);
        MembershipHistory history = after.history();
        if (history.featureLevel() > MembershipHistory.FEATURE_LEVEL) {
            throw new IllegalStateException(
                    "slot " + slot + ": feature level " + history.featureLevel() + " is unknown to this version");
        }
        if (history.lastChangeSlot() != slot) {
            return;
        }
        members = after;
        if (history.isComplete() && command.kind() != Command.Kind.FEATURE_LEVEL) {
            sessions.dropResults(after::isOfRemovedMember);
        }
    }

    /** Applies a command that raises the agreed release. Several members may send one, in any order. */
    void raiseRelease(Command command, int ownRelease) {
        int release = ReleaseCodec.releaseOf(command.payload());
        AgreedReleaseException.requireRelease(ownRelease, release);
        agreedRelease = Math.max(agreedRelease, release);
    }

    /** Applies a {@code SKIP} that is the first command of its slot. */
    void confirmSkip(long slot, Command command) {
        Skip decided = SkipCodec.decidedBy(command, slot);
        if (decided != null && !unconfirmedSkips.removeIf(decided::isSameCall)) {
            throw new MissedSkipException(decided);
        }
    }

    /** Applies a command in which a node announces its addresses. */
    void changeAddress(Command command) {
        if (members != null) {
            Map.Entry<NodeId, NodeAddress> entry = MemberTableCodec.decodeAddress(ByteBuffer.wrap(command.payload()));
            members = members.withAddress(entry.getKey(), entry.getValue());
        }
    }
}
