// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.transport;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.storage.SmallFiles;
import io.paxos.internal.storage.Storage;
import io.paxos.model.MemberId;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes that a host's {@link ReplicaDisk} is an old copy, although the directory of its {@link AgeLedger} is not.
 *
 * <p>The peers see only the ledger's age. So the host copies each new age to that disk, and forces it. The ledger then
 * remembers it, as it does the age of a peer. Hence no crash makes the disk younger than the ledger knows it.
 *
 * <p>Belongs to the thread that stores the ledger.
 */
public final class ReplicaDiskAge {
    /** Version 0.6.0 ignores hidden files. */
    private static final String FILE = ".age";

    private final ReplicaDisk disk;
    private final AgeLedger ledger;
    private final MemberId self;
    private @Nullable DirectoryAge copied;

    /** Throws if the disk lacks an age that it has had. A disk without a readable file passes. */
    public ReplicaDiskAge(ReplicaDisk disk, AgeLedger ledger, MemberId self) throws IOException {
        this.disk = disk;
        this.ledger = ledger;
        this.self = self;
        this.copied = ledger.age(); // The ledger may be the old copy. It overwrites nothing before it has voted.
        DirectoryAge seen = ledger.lastSeenOf(self);
        StoredAges stored = seen == null ? null : readOrNull(disk.directory());
        checkIo(
                seen == null || stored == null || stored.mayHaveHad(seen),
                disk.directory() + " is an older copy than the rest of the host's directory, so its replicas have"
                        + " forgotten votes. Mount the latest disk. If that is lost, empty this one, start with"
                        + " --join or join(true), and run host replace " + self.node());
    }

    private static @Nullable StoredAges readOrNull(Storage directory) {
        try {
            return StoredAges.decode(SmallFiles.read(directory, FILE, StoredAges.BYTES_MAX));
        } catch (IOException missingOrDamaged) {
            return null; // A new disk has no such file, and a move with `cp groups/*` omits it.
        }
    }

    /** Copies the ledger's age if that has changed. The ledger's next {@link AgeLedger#store} records the copy. */
    public void store() throws IOException {
        DirectoryAge age = ledger.age();
        if (age == null || age.equals(copied) || !disk.isInUse().getAsBoolean()) {
            return;
        }
        SmallFiles.replace(
                disk.directory(),
                FILE,
                ledger.durable().withSightings(List.of()).encode());
        disk.directory().force();
        copied = age;
        ledger.onAnnounced(self, age);
    }
}
