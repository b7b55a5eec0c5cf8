// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.MessageFrame;
import io.paxos.model.ClusterId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;

/**
 * The identity and the capabilities that one end of a connection claims.
 *
 * @param cluster the cluster's name
 * @param self the sender's node id and incarnation, which identifies its data directory
 * @param boot how often the sender has started from that directory, from 1
 * @param run a random number that each transport draws at startup. It distinguishes a process that reconnects from a
 *     second process on a copy of the directory
 * @param other the node expected at the other end
 * @param group 0 for a node with one log, and {@link #ALL_GROUPS} for a host
 * @param wireVersionMin the other end must read the frames up to this version
 * @param wireVersionMax highest frame version that this end reads
 * @param frameBytesMax maximum frame size that this end accepts
 * @param announcement the sender's address, and whether it is a member
 */
public record HandshakeInfo(
        ClusterId cluster,
        MemberId self,
        long boot,
        long run,
        NodeId other,
        int group,
        int wireVersionMin,
        int wireVersionMax,
        int frameBytesMax,
        Announcement announcement) {

    /** The group of a host. Nodes of every release refuse it. */
    static final int ALL_GROUPS = Integer.MAX_VALUE;

    public HandshakeInfo {
        if (self.isNone() || boot < 1 || group < 0 || wireVersionMin > wireVersionMax || frameBytesMax < 1) {
            throw new IllegalArgumentException("greeting: self " + self + ", boot " + boot + ", group " + group
                    + ", wire versions " + wireVersionMin + ".." + wireVersionMax + " or frameBytesMax "
                    + frameBytesMax + " is out of range");
        }
    }

    /** Creates an instance with the frame versions of this release. */
    public static HandshakeInfo of(Introduction introduction, long run, NodeId other, int frameBytesMax) {
        return new HandshakeInfo(
                introduction.cluster(),
                introduction.self(),
                introduction.boot(),
                run,
                other,
                0,
                FrameFormat.PEER_VERSION_MIN,
                FrameFormat.VERSION_MAX,
                frameBytesMax,
                Announcement.NONE);
    }

    public HandshakeInfo addressedTo(NodeId node, Announcement announced) {
        return with(node, group, announced);
    }

    Affiliation affiliation() {
        return announcement.affiliation();
    }

    /** Returns the highest frame version that both ends read. The two ranges must overlap. */
    int commonVersion(HandshakeInfo peer) {
        return Math.min(wireVersionMax, peer.wireVersionMax);
    }

    @Override
    public String toString() {
        return self + " boot " + boot + " of cluster " + cluster;
    }

    /** Returns a copy that introduces a host with many groups. */
    public HandshakeInfo asHost() {
        return with(other, ALL_GROUPS, announcement);
    }

    private HandshakeInfo with(NodeId node, int newGroup, Announcement announced) {
        return new HandshakeInfo(
                cluster, self, boot, run, node, newGroup, wireVersionMin, wireVersionMax, frameBytesMax, announced);
    }

    /** Returns whether this process may have sent the frame. Each replica of a host has its own directory and boot. */
    boolean isSenderOf(MessageFrame frame) {
        if (frame.group() > 0 && group == ALL_GROUPS) {
            return frame.sender().node().equals(self.node());
        }
        return frame.group() == 0 && frame.sender().equals(self) && frame.boot() == boot;
    }
}
