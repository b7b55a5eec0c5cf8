// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.CopyAdvice;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.storage.Crc32c;
import io.paxos.internal.storage.Storage;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of the {@code identity} file, which names the owner of a journal. The layout is big-endian and fixed; see
 * {@code docs/reference/log-format.md}.
 * <pre>
 * identity    magic u64 | formatVersion u16 | flags u16 (1 adopted, 2 activated, 4 voteless, 8 history,
 *             16 host log) | length u32 | clusterLength u32 | cluster | node u32 | incarnation u64 | boot u64
 *             | lastSegment u64 | keptFrom u64 | forced (record u64, promise (round u64, incarnation u64, node u32),
 *             highestSlot u64)
 *             | founding, if adopted | history, if any, and zeros that fill 4,096 bytes | CRC32C u32
 * founding    id u128 | version u64 | quorumKind u8 (1 majority, 2 flexible) | phase1 u32 | phase2 u32 | alpha u32
 *             | voters u32 | member × voters | learners u32 | (node u32 | 0 u64) × learners
 * member      node u32 | incarnation u64
 * </pre>
 *
 * @param cluster the name of the cluster
 * @param self the node id, and the random id (incarnation) that the directory got when it was formatted
 * @param boot how often a node has been started on this directory
 * @param lastSegment number of the newest log file (segment), or 0. Recovery uses it to detect the loss of that segment
 * @param keptFrom sequence of the first record that is still needed; earlier segments were trimmed
 * @param forced the last record known to be forced (fsynced) when this file was written
 * @param founding the id and membership from the cluster's bootstrap (founding); null until this node has stored
 *     (adopted) them
 * @param activated whether the bootstrap is complete on this node, which implies that segments exist
 * @param voteless whether this directory was formatted to join a running cluster, and has never had a vote
 * @param history the latest membership history; null until the first membership change is requested
 * @param needsHostLog whether acknowledged records may exist only in the host log
 */
record Identity(
        ClusterId cluster,
        MemberId self,
        long boot,
        long lastSegment,
        long keptFrom,
        DurableWatermark forced,
        @Nullable Founding founding,
        boolean activated,
        boolean voteless,
        @Nullable MembershipHistory history,
        boolean needsHostLog) {

    static final int FORMAT_VERSION = 1;

    /** Upper bound of the file's length. A longer file is damaged. */
    static final int BYTES_MAX = 4096;

    /** The version of the file with the same name in the directory of a host. */
    private static final int HOST_FORMAT_VERSION = 2;

    private static final long MAGIC = 0x5041584f53494446L; // "PAXOSIDF"
    private static final int LENGTH_OFFSET = 8 + 2 + 2;
    private static final int FLAG_ADOPTED = 1;
    private static final int FLAG_ACTIVATED = 2;
    private static final int FLAG_VOTELESS = 4;
    private static final int FLAG_HISTORY = 8;
    private static final int FLAG_HOST_LOG = 16;
    private static final int KNOWN_FLAGS = FLAG_ADOPTED | FLAG_ACTIVATED | FLAG_VOTELESS | FLAG_HISTORY | FLAG_HOST_LOG;
    private static final byte QUORUM_MAJORITY = 1;
    private static final byte QUORUM_FLEXIBLE = 2;

    Identity {
        checkArgument(history == null || activated, "identity: a membership history before the activation");
        if (self.isNone() || boot < 0 || lastSegment < 0 || keptFrom < 1 || (activated && founding == null)) {
            throw new IllegalArgumentException("identity: self " + self + ", boot " + boot + ", last segment "
                    + lastSegment + ", kept from " + keptFrom + " or activated " + activated + " is out of range");
        }
    }

    /** Returns the identity of a newly formatted directory. */
    static Identity fresh(ClusterId cluster, MemberId self) {
        return new Identity(cluster, self, 0, 0, 1, DurableWatermark.NOTHING, null, false, false, null, false);
    }

    /** Returns a copy that is {@code voteless}. Allowed only before a founding is adopted. */
    Identity withoutVote() {
        if (founding != null) {
            throw new IllegalStateException("identity: adopted founding " + founding.id() + " with a vote");
        }
        return new Identity(cluster, self, boot, lastSegment, keptFrom, forced, null, false, true, null, needsHostLog);
    }

    Identity withBoot(long newBoot, DurableWatermark watermark) {
        return withProgress(newBoot, lastSegment, keptFrom, watermark, needsHostLog);
    }

    Identity withSegment(long newest, DurableWatermark watermark) {
        return withProgress(boot, newest, keptFrom, watermark, needsHostLog);
    }

    /** Returns a copy that also proves the records up to this one as forced. */
    Identity withHostLog(boolean isNeeded, long forcedRecord) {
        var proof =
                new DurableWatermark(Math.max(forcedRecord, forced.record()), forced.promised(), forced.highestSlot());
        return withProgress(boot, lastSegment, keptFrom, proof, isNeeded);
    }

    /** Throws if the directory alone may lack acknowledged records. */
    void requireSettled(Storage directory) throws JournalException {
        if (needsHostLog) {
            throw new JournalException(
                    JournalException.Kind.PROMISE_LOST,
                    "journal directory " + directory + ": needs its host log, which is missing or damaged, or is an"
                            + " older copy. It may lack its last promises and votes. Never restore a host log from a"
                            + " backup: a recent copy can pass this check, and lose acknowledged writes");
        }
    }

    Identity withKeptFrom(long record) {
        return withProgress(boot, lastSegment, record, forced, needsHostLog);
    }

    Identity withFounding(Founding adopted) {
        return withMembership(adopted, voteless, history);
    }

    Identity withActivation(long segment) {
        return new Identity(
                cluster, self, boot, segment, keptFrom, forced, founding, true, voteless, history, needsHostLog);
    }

    /**
     * Returns a copy with this history. If the history names this member as a voter, the copy is not {@code voteless}.
     */
    Identity withHistory(MembershipHistory updated) {
        boolean staysVoteless = voteless && !updated.hasVoter(self);
        return withMembership(founding, staysVoteless, updated);
    }

    private Identity withProgress(long newBoot, long segment, long kept, DurableWatermark proof, boolean needsLog) {
        return new Identity(
                cluster, self, newBoot, segment, kept, proof, founding, activated, voteless, history, needsLog);
    }

    private Identity withMembership(@Nullable Founding adopted, boolean lacksVote, @Nullable MembershipHistory known) {
        return new Identity(
                cluster, self, boot, lastSegment, keptFrom, forced, adopted, activated, lacksVote, known, needsHostLog);
    }

    /** Returns whether this directory joined after the founding, in a cluster that has changed its members. */
    boolean hasJoinedLater() {
        return history != null && founding != null && !founding.membership().isVoter(self);
    }

    /** Returns whether this node is the only voter. The previous voters count until a change is complete. */
    boolean isOnlyVoter() {
        if (founding == null || voteless) {
            return false;
        }
        MembershipHistory latest = history == null ? MembershipHistory.founded(founding.membership()) : history;
        return latest.hasVoter(self) && latest.voterNodes().size() == 1;
    }

    ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES_MAX);
        byte[] name = cluster.name().getBytes(StandardCharsets.US_ASCII);
        int flags = (founding == null ? 0 : FLAG_ADOPTED)
                | (activated ? FLAG_ACTIVATED : 0)
                | (voteless ? FLAG_VOTELESS : 0)
                | (history == null ? 0 : FLAG_HISTORY)
                | (needsHostLog ? FLAG_HOST_LOG : 0);
        out.putLong(MAGIC)
                .putShort((short) FORMAT_VERSION)
                .putShort((short) flags)
                .putInt(0);
        out.putInt(name.length).put(name);
        encode(self, out);
        out.putLong(boot).putLong(lastSegment).putLong(keptFrom);
        forced.encode(out);
        if (founding != null) {
            encode(founding, out);
        }
        if (history != null) {
            // The next file is reserved in advance, and a shorter history would leave stray bytes at its end. So pad
            // the content to a fixed length.
            out.put(history.encode()).position(BYTES_MAX - Integer.BYTES);
        }
        out.putInt(LENGTH_OFFSET, out.position() + Integer.BYTES);
        out.putInt(Crc32c.of(out, 0, out.position()));
        return out.flip();
    }

    private static void encode(Founding founding, ByteBuffer out) {
        Membership membership = founding.membership();
        out.putLong(founding.id().high()).putLong(founding.id().low()).putLong(membership.version());
        if (membership.quorums() instanceof QuorumSystem.FlexibleSizes flexible) {
            out.put(QUORUM_FLEXIBLE).putInt(flexible.phase1()).putInt(flexible.phase2());
        } else {
            out.put(QUORUM_MAJORITY).putInt(0).putInt(0);
        }
        out.putInt(membership.alpha());
        out.putInt(membership.voters().size());
        for (MemberId voter : membership.voters()) {
            encode(voter, out);
        }
        out.putInt(membership.learners().size());
        for (NodeId learner : membership.learners()) {
            out.putInt(learner.number()).putLong(Incarnation.NONE.bits());
        }
    }

    private static void encode(MemberId member, ByteBuffer out) {
        out.putInt(member.node().number()).putLong(member.incarnation().bits());
    }

    /**
     * Decodes an identity.
     *
     * @param in the whole file
     * @param file its name, for messages
     * @throws JournalException if the file is damaged or has a newer format
     */
    static Identity decode(ByteBuffer in, String file) throws JournalException {
        int end = in.remaining() - Integer.BYTES;
        if (end < LENGTH_OFFSET + Integer.BYTES
                || in.getLong(0) != MAGIC
                || in.getInt(LENGTH_OFFSET) != in.remaining()
                || in.getInt(end) != Crc32c.of(in, 0, end)) {
            throw JournalException.damaged(
                    file,
                    0,
                    "the identity is cut short or does not match its checksum. Do not restore it from a copy. "
                            + CopyAdvice.REPLACE_DIRECTORY);
        }
        in.getLong();
        int version = Short.toUnsignedInt(in.getShort());
        int flags = Short.toUnsignedInt(in.getShort());
        if (version == HOST_FORMAT_VERSION) {
            throw new JournalException(
                    JournalException.Kind.FOREIGN,
                    "the directory holds groups; start with --groups, or as a PaxosHost. Each subdirectory of groups"
                            + " holds one log");
        }
        if (version != FORMAT_VERSION || (flags & ~KNOWN_FLAGS) != 0) {
            throw new JournalException(
                    JournalException.Kind.UNSUPPORTED,
                    "journal file " + file + ": format version " + version + " with flags " + flags
                            + " is not supported; this release reads format version " + FORMAT_VERSION);
        }
        try {
            in.getInt();
            byte[] name = new byte[requireCountInRange(in.getInt(), ClusterId.LENGTH_MAX)];
            in.get(name);
            ClusterId cluster = new ClusterId(new String(name, StandardCharsets.US_ASCII));
            MemberId self = decodeMember(in);
            long boot = in.getLong();
            long lastSegment = in.getLong();
            long keptFrom = in.getLong();
            DurableWatermark forced = DurableWatermark.decode(in);
            Founding founding = (flags & FLAG_ADOPTED) == 0 ? null : decodeFounding(in);
            MembershipHistory history = (flags & FLAG_HISTORY) == 0 ? null : decodeHistory(in);
            checkArgument(in.remaining() == Integer.BYTES, in.remaining() + " bytes left over");
            return new Identity(
                    cluster,
                    self,
                    boot,
                    lastSegment,
                    keptFrom,
                    forced,
                    founding,
                    (flags & FLAG_ACTIVATED) != 0,
                    (flags & FLAG_VOTELESS) != 0,
                    history,
                    (flags & FLAG_HOST_LOG) != 0);
        } catch (CorruptValueException | IllegalArgumentException | BufferUnderflowException malformed) {
            throw JournalException.damaged(file, 0, "the identity holds a field out of range: " + malformed);
        }
    }

    private static MembershipHistory decodeHistory(ByteBuffer in) {
        MembershipHistory history = MembershipHistory.decode(in);
        in.position(BYTES_MAX - Integer.BYTES);
        return history;
    }

    private static Founding decodeFounding(ByteBuffer in) {
        FoundingId id = new FoundingId(in.getLong(), in.getLong());
        long version = in.getLong();
        byte kind = in.get();
        int phase1 = in.getInt();
        int phase2 = in.getInt();
        QuorumSystem quorums = switch (kind) {
            case QUORUM_MAJORITY -> new QuorumSystem.Majority();
            case QUORUM_FLEXIBLE -> new QuorumSystem.FlexibleSizes(phase1, phase2);
            default -> throw new IllegalArgumentException("quorum kind " + kind);
        };
        int alpha = in.getInt();
        List<MemberId> voters = decodeVoters(in);
        List<NodeId> learners = decodeLearners(in);
        return new Founding(id, new Membership(version, voters, learners, quorums, alpha));
    }

    private static List<MemberId> decodeVoters(ByteBuffer in) {
        int count = requireCountInRange(in.getInt(), Membership.VOTERS_MAX);
        List<MemberId> voters = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            voters.add(decodeMember(in));
        }
        return voters;
    }

    private static List<NodeId> decodeLearners(ByteBuffer in) {
        int count = requireCountInRange(in.getInt(), Membership.MEMBERS_MAX);
        List<NodeId> learners = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            NodeId learner = new NodeId(in.getInt());
            checkArgument(in.getLong() == Incarnation.NONE.bits(), "learner " + learner + " with an incarnation");
            learners.add(learner);
        }
        return learners;
    }

    private static MemberId decodeMember(ByteBuffer in) {
        NodeId node = new NodeId(in.getInt());
        return new MemberId(node, new Incarnation(in.getLong()));
    }

    private static int requireCountInRange(int count, int max) {
        checkArgument(count >= 0 && count <= max, "count " + count + " is outside 0.." + max);
        return count;
    }
}
