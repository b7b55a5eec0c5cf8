// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.transport;

import static io.paxos.internal.base.Checks.checkIo;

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
    /** Version 0.6.0 ignores hidden files. The first use of a disk creates this one empty. */
    public static final String FILE = ".age";

    private final ReplicaDisk disk;
    private final AgeLedger ledger;
    private final MemberId self;
    private @Nullable DirectoryAge copied;

    /** Throws if the disk lacks an age that it has had. */
    public ReplicaDiskAge(ReplicaDisk disk, AgeLedger ledger, MemberId self) throws IOException {
        this.disk = disk;
        this.ledger = ledger;
        this.self = self;
        this.copied = ledger.age(); // The ledger may be the old copy. It overwrites nothing before it has voted.
        DirectoryAge seen = ledger.lastSeenOf(self);
        checkIo(
                seen == null || !disk.isInUse().getAsBoolean() || mayHaveHad(disk.directory(), seen),
                disk.directory() + " is an older copy than the rest of the host's directory, so its replicas have"
                        + " forgotten votes. Mount the latest disk there. If that is lost, replace " + disk.directory()
                        + " with a new, empty directory, and keep the rest. Then start with --join or join(true),"
                        + " and run host replace " + self.node());
    }

    private static boolean mayHaveHad(Storage directory, DirectoryAge age) throws IOException {
        if (directory.status(FILE) == null) {
            return false; // Only version 0.6.0 has used this disk.
        }
        try {
            return StoredAges.read(directory, FILE).mayHaveHad(age);
        } catch (IOException emptyOrDamaged) {
            return true;
        }
    }

    /** Copies the ledger's age if that has changed. The ledger's next {@link AgeLedger#store} records the copy. */
    public void store() throws IOException {
        DirectoryAge age = ledger.age();
        if (age == null || age.equals(copied) || !disk.isInUse().getAsBoolean()) {
            return;
        }
        ledger.durable().withSightings(List.of()).write(disk.directory(), FILE);
        copied = age;
        ledger.onAnnounced(self, age);
    }

    /** Copies the last age of a host that closes, and records that copy, because no later store would. */
    public void finish() throws IOException {
        store();
        ledger.store();
    }
}
