// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.transport;

import io.paxos.internal.message.Message;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.transport.StoredAges.Sighting;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.CopyRefusal;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes that this node runs on an old copy of its directory, with evidence that survives restarts.
 *
 * <p>Suppose that A and B choose a value while C is down. Both crash, and B returns from a snapshot of its volume. B
 * and C would choose another value. But C has seen B after that snapshot, and B's directory knows nothing of that time.
 * <ol>
 *   <li>After a node has sent a promise, a proposal or a vote, it raises its {@link DirectoryAge}, and forces it.
 *   <li>Only then does the transport announce that age. So no crash makes a directory younger than its peers know it.
 *   <li>Each peer stores the latest age that it has seen, and returns it when the node connects.
 *   <li>The node sends nothing on that connection unless its directory has had this age.
 * </ol>
 *
 * <p>An age names its process, and the file lists the recent processes. So a copy stays recognizable after it has
 * restarted or voted elsewhere. A host has one ledger for all its replicas, and a {@link ReplicaDiskAge}.
 *
 * <p>One thread at a time may call {@link #store}. Any thread may call the other methods, which never block on a disk.
 */
public final class AgeLedger {
    private static final String FILE = "age";

    private final Storage directory;
    private final long boot;
    private final long process;

    /** What the file holds. */
    private volatile StoredAges durable;

    private volatile boolean hasNewVotes;
    private volatile @Nullable Runnable onRaised;

    // This object's lock guards both fields.
    private final SequencedMap<NodeId, Sighting> sightings = new LinkedHashMap<>();
    private boolean hasNewSightings;

    /**
     * Reads the file. Without one, the directory has never had an age. With a damaged one, its ages are unknown.
     *
     * @param process a new random number
     * @param warnings receives the reason why the file is ignored
     */
    public AgeLedger(Storage directory, MemberId self, long boot, long process, Consumer<String> warnings) {
        this.directory = directory;
        this.boot = boot;
        this.process = process;
        StoredAges stored = StoredAges.empty(self.incarnation(), 0);
        try {
            if (directory.status(FILE) != null) {
                StoredAges read = StoredAges.read(directory, FILE);
                directory.force(); // The last process may have died before it forced the age that this one announces.
                stored = read.owner().equals(self.incarnation()) ? read : stored;
            }
        } catch (IOException unusable) {
            warnings.accept(String.valueOf(unusable.getMessage()));
            stored = StoredAges.empty(self.incarnation(), boot);
        }
        this.durable = stored;
        stored.sightings().forEach(each -> sightings.put(each.peer().node(), each));
    }

    /** Sets the action that announces a new age. It runs in {@link #store}, and must not block. */
    public void setOnRaised(Runnable action) {
        onRaised = action;
    }

    /** Returns whether a transport has called {@link #setOnRaised}. Otherwise no peer learns a new age. */
    public boolean isAnnounced() {
        return onRaised != null;
    }

    /** Inspects a message that this node sends. */
    public void onSending(Message message) {
        if (!hasNewVotes
                && (message instanceof Message.Accepted
                        || message instanceof Message.Accept
                        || message instanceof Message.Promise
                        || message instanceof Message.Prepare)) {
            hasNewVotes = true;
        }
    }

    /** Returns the latest durable age, or null if the directory has none. */
    public @Nullable DirectoryAge age() {
        List<DirectoryAge> own = durable.own();
        return own.isEmpty() ? null : own.getLast();
    }

    StoredAges durable() {
        return durable;
    }

    /** Records the age of a peer that has passed {@link #refusalOf} on this connection. */
    public synchronized void onAnnounced(MemberId peer, DirectoryAge age) {
        DirectoryAge known = lastSeenOf(peer);
        if (known == null || age.isAfter(known)) {
            sightings.putLast(peer.node(), new Sighting(peer, age));
            if (sightings.size() > StoredAges.SIGHTINGS_MAX) {
                sightings.pollFirstEntry();
            }
            hasNewSightings = true;
        }
    }

    /** Returns the latest age that this node has seen of the peer's directory, or null. */
    public synchronized @Nullable DirectoryAge lastSeenOf(MemberId peer) {
        Sighting sighting = sightings.get(peer.node());
        return sighting != null && sighting.peer().equals(peer) ? sighting.age() : null;
    }

    /**
     * Returns null if this directory may have had the age, and otherwise the reason to stop.
     *
     * @param seen what the peer remembers of this directory
     */
    public @Nullable CopyRefusal refusalOf(NodeId peer, @Nullable DirectoryAge seen) {
        return seen == null || durable.mayHaveHad(seen)
                ? null
                : new CopyRefusal(
                        peer,
                        CopyRefusal.Why.LATER_AGE,
                        "it has seen this node vote in boot " + seen.boot() + ", at a time that this directory lacks");
    }

    /** Raises the age if this node has voted since, and stores the news durably. The owner calls this regularly. */
    public void store() throws IOException {
        boolean raises = hasNewVotes;
        hasNewVotes = false;
        List<Sighting> latest;
        synchronized (this) {
            if (!raises && !hasNewSightings) {
                return;
            }
            hasNewSightings = false;
            latest = List.copyOf(sightings.values());
        }
        StoredAges next = (raises ? durable.raised(boot, process) : durable).withSightings(latest);
        try {
            next.write(directory, FILE);
        } catch (IOException failed) {
            retryLater(raises);
            throw failed;
        }
        durable = next;
        Runnable announce = onRaised;
        if (raises && announce != null) {
            announce.run();
        }
    }

    private synchronized void retryLater(boolean raises) {
        hasNewSightings = true;
        if (raises) {
            hasNewVotes = true;
        }
    }
}
