// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static io.paxos.internal.journal.Samples.accepted;
import static io.paxos.internal.journal.Samples.ballot;
import static io.paxos.internal.journal.Samples.value;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.storage.DirectoryLockedException;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;

/**
 * An open journal keeps its directory locked, or stops writing. The kernel's lock table shows what others would see.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc/locks")
final class DirectoryLockTest {

    private Path home;
    private Path directory;
    private Path lock;
    private Path identity;
    private SegmentedJournal journal;

    private void open() throws IOException {
        directory = home.resolve("n1");
        lock = directory.resolve("lock");
        identity = directory.resolve("identity");
        Storage storage = new FileStorage(directory);
        SegmentedJournal.format(storage, Samples.CLUSTER, Samples.A.node(), Samples.A.incarnation());
        journal = SegmentedJournal.open(storage, Samples.CLUSTER, Samples.A.node(), new JournalOptions(8 << 10));
    }

    private void withOpenJournal(Executable test) throws Throwable {
        try (ScratchDirectory scratch = ScratchDirectory.create()) {
            home = scratch.path();
            open();
            try {
                test.execute();
            } finally {
                journal.close();
            }
        }
    }

    private boolean isLockedInKernel() throws IOException {
        String inode = ":" + Files.getAttribute(lock, "unix:ino") + " ";
        String owner = " WRITE " + ProcessHandle.current().pid() + " ";
        return Files.readAllLines(Path.of("/proc/locks")).stream()
                .anyMatch(line -> line.contains(inode) && line.contains(owner));
    }

    private void assertLost(String reason, Executable action) {
        JournalException lost = assertThrows(JournalException.class, action);
        assertTrue(lost.getMessage().contains("no longer belongs to this node: " + reason), lost.getMessage());
        assertThrows(JournalException.class, () -> journal.append(List.of()));
    }

    @Test
    void secondClassLoaderIsRefusedAndLeavesTheLockIntact() throws Throwable {
        withOpenJournal(() -> {
            try (URLClassLoader loader = new SecondDeployment("no.such.package")) {
                Class<?> type = loader.loadClass(FileStorage.class.getName());
                Object storage = type.getConstructor(Path.class).newInstance(directory);
                Exception refused = assertThrows(
                        InvocationTargetException.class,
                        () -> type.getMethod("lock", String.class).invoke(storage, "lock"));
                assertEquals(
                        "this process has it open already", refused.getCause().getMessage());
                assertEquals(true, type.getMethod("isLocked", String.class).invoke(storage, "lock"));
                assertTrue(isLockedInKernel());
            }
        });
    }

    @Test
    void inspectionThroughAnotherPathLeavesTheLockIntact() throws Throwable {
        withOpenJournal(() -> {
            Path link = Files.createSymbolicLink(home.resolve("link"), directory);
            assertEquals(
                    InspectedJournal.Verdict.RUNNING, InspectedJournal.of(link).verdict());
            assertTrue(isLockedInKernel());
            journal.close();
            assertEquals(
                    InspectedJournal.Verdict.SOUND, InspectedJournal.of(link).verdict());
        });
    }

    @Test
    void holderWithoutAGuardKeepsItsLock() throws Throwable {
        withOpenJournal(() -> {
            journal.close();
            Storage storage = new FileStorage(directory);
            try (FileChannel olderRelease = FileChannel.open(lock, StandardOpenOption.WRITE)) {
                assertNotNull(olderRelease.tryLock());
                assertTrue(storage.isLocked("lock"));
                assertThrows(DirectoryLockedException.class, () -> storage.lock("lock"));
                assertTrue(isLockedInKernel());
            }
            storage.lock("lock").close();
        });
    }

    @Test
    void lockThatABackupReleasedIsTakenAgain() throws Throwable {
        withOpenJournal(() -> {
            Files.copy(lock, home.resolve("backup"));
            assertFalse(isLockedInKernel());
            journal.checkOwnership();
            assertTrue(isLockedInKernel());
        });
    }

    @Test
    void deletedOrReplacedLockFileIsLockedAgain() throws Throwable {
        withOpenJournal(() -> {
            Files.delete(lock);
            journal.checkOwnership();
            assertTrue(isLockedInKernel());
            Files.move(Files.createFile(home.resolve("other")), lock, StandardCopyOption.ATOMIC_MOVE);
            journal.checkOwnership();
            assertTrue(isLockedInKernel());
        });
    }

    @Test
    @Timeout(120)
    void journalFailsIfAnotherProcessTookTheLock() throws Throwable {
        withOpenJournal(() -> {
            Files.copy(lock, home.resolve("backup"));
            Process other = JournalProcess.start("hold", directory);
            try {
                assertEquals("open", other.inputReader().readLine());
                assertLost("another process has it open", journal::checkOwnership);
            } finally {
                other.destroyForcibly().waitFor();
            }
        });
    }

    @Test
    void identityOfAnotherProcessIsNotOverwritten() throws Throwable {
        withOpenJournal(() -> {
            byte[] before = Files.readAllBytes(identity);
            Files.move(Files.write(home.resolve("other"), before), identity, StandardCopyOption.ATOMIC_MOVE);
            assertLost("its identity file was deleted or replaced", () -> journal.append(Samples.founding()));
            assertArrayEquals(before, Files.readAllBytes(identity));
        });
    }

    @Test
    void laterBootInTheSameInodeIsNoticedButATouchIsHarmless() throws Throwable {
        withOpenJournal(() -> {
            Files.setLastModifiedTime(identity, FileTime.fromMillis(0));
            journal.checkOwnership();
            try (FileChannel file = FileChannel.open(identity, StandardOpenOption.WRITE)) {
                file.write(Identity.fresh(Samples.CLUSTER, Samples.A)
                        .withBoot(2, DurableWatermark.NOTHING)
                        .encode());
            }
            assertLost("its identity file was deleted or replaced", journal::checkOwnership);
        });
    }

    @Test
    void noSegmentBeginsInADirectoryThatWasReplaced() throws Throwable {
        withOpenJournal(() -> {
            journal.append(Samples.founding());
            journal.append(List.of(accepted(1, ballot(1, Samples.A), value(1, 3_000))));
            Files.move(directory, home.resolve("moved"));
            Files.createDirectory(directory);
            assertLost(
                    "it was moved, deleted or replaced",
                    () -> journal.append(List.of(accepted(2, ballot(1, Samples.A), value(2, 3_000)))));
            assertEquals(List.of(), new FileStorage(directory).list());
        });
    }
}
