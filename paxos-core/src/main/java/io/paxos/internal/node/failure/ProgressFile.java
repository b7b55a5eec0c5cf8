// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import io.paxos.internal.message.Skip;
import io.paxos.internal.node.failure.ProgressRecord.State;
import io.paxos.internal.storage.SmallFiles;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import io.paxos.model.MemberId;
import io.paxos.model.Position;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Records for the member's next process how far this one has applied the log. The file is never forced. It answers two
 * questions.
 *
 * <p><b>Which commands can no earlier process have acknowledged?</b> The journal cannot tell, because a node may apply
 * a slot before its own journal has it. So the node writes this file before it reports applied slots. A later process
 * trusts the record only if it is the last one that was written: after an orderly close, or if the operating system has
 * kept its {@linkplain Storage#cacheId cache}. Without such an id, the node writes the file only now and then.
 *
 * <p><b>Does one command end the process, or hang?</b> After a crash, the node records each command before it applies
 * it, within a short stretch after the last record. If two processes in a row have ended in one command, the next one
 * does not call it.
 *
 * <p>Used only by the applying thread. A method throws {@link UncheckedIOException} if it can neither write nor delete
 * the file.
 */
public final class ProgressFile {

    public static final String NAME = "applied";

    /** Without a cache id, the number of slots between two records. */
    private static final int SLOTS_PER_RECORD = 64;

    /** The length of the stretch in which each command is recorded. It covers one interval, and one batch of slots. */
    private static final int WATCHED_SLOTS = 2 * SLOTS_PER_RECORD;

    private final Storage directory;
    private final long incarnation;
    private final long boot;
    private final ByteBuffer buffer = ByteBuffer.allocate(ProgressRecord.BYTES);

    /** Stays open only while the node writes it for each report. A host has too many replicas for that. */
    private @Nullable StorageFile file;

    private long cacheId;
    private @Nullable Position firstUnapplied;
    private long recordedSlot;

    /** The commands after this slot, and up to {@link #watchedUpTo}, are recorded one by one. */
    private long watchedAfter;

    private long watchedUpTo;

    /** The command in which the previous process has ended, or null. */
    private @Nullable Position lastEnd;

    /** Whether the process before that one has ended there too. */
    private boolean hasEndedTwice;

    private boolean isInCall;
    private boolean isOff;

    private ProgressFile(Storage directory, MemberId member, long boot) {
        this.directory = directory;
        this.incarnation = member.incarnation().bits();
        this.boot = boot;
    }

    /**
     * Reads what the previous process has left.
     *
     * @param stateSlot the last slot that the restored state includes
     * @throws IOException if an outdated record can be neither replaced nor deleted
     */
    public static ProgressFile open(Storage directory, MemberId member, long boot, long stateSlot) throws IOException {
        var progress = new ProgressFile(directory, member, boot);
        try {
            progress.continueAfter(progress.read(), stateSlot);
        } catch (UncheckedIOException failed) {
            throw new IOException(failed.getMessage(), failed.getCause());
        }
        return progress;
    }

    private @Nullable ProgressRecord read() {
        try {
            ProgressRecord record = directory.status(NAME) == null
                    ? null
                    : ProgressRecord.decode(SmallFiles.read(directory, NAME, ProgressRecord.BYTES + 1));
            return record != null && record.incarnation() == incarnation ? record : null;
        } catch (IOException unreadable) {
            return null; // Without the record, the node only needs more help from an operator.
        }
    }

    private void continueAfter(@Nullable ProgressRecord last, long stateSlot) {
        boolean wasClosed = last != null && last.boot() == boot - 1 && last.state() == State.CLOSED;
        cacheId = findCacheId();
        // The cache loses no write. So a process between that of the record and this one has ended during its start.
        if (last != null && (wasClosed || (last.boot() < boot && cacheId != 0 && last.cacheId() == cacheId))) {
            firstUnapplied = last.firstUnapplied();
        }
        recordedSlot = last == null ? stateSlot : Math.max(stateSlot, last.slot());
        if (boot > 1 && !wasClosed) {
            watchAfter(recordedSlot);
            lastEnd = last == null ? null : last.call();
            hasEndedTwice = last != null && last.state() == State.CALLING_AGAIN;
        }
        if (cacheId != 0 || (last != null && last.cacheId() != 0)) { // No record with an id may outlast this process.
            write(last == null || lastEnd == null ? State.RUNNING : last.state(), lastEnd, false);
        }
    }

    private long findCacheId() {
        try {
            if (directory.status(NAME) == null) {
                directory.create(NAME).close();
            }
            return directory.cacheId(NAME);
        } catch (IOException full) {
            return 0;
        }
    }

    private void watchAfter(long slot) {
        watchedAfter = slot;
        watchedUpTo = slot + WATCHED_SLOTS;
    }

    /** Records that this process tries a command that the previous one has not called. One more end there suffices. */
    public void onRetry(Position position) {
        watchAfter(position.slot() - 1);
        lastEnd = position;
        hasEndedTwice = false;
    }

    /** Returns whether it is certain that no process of this member has revealed an effect of the call. */
    public boolean provesNew(Skip call) {
        return firstUnapplied != null && call.position().compareTo(firstUnapplied) >= 0;
    }

    /** Returns whether two processes in a row have ended in this command. */
    public boolean hasEndedAt(Position position) {
        return hasEndedTwice && position.equals(lastEnd);
    }

    /** Precedes each call of an ordinary command. */
    public void beforeCall(Position position) {
        if (position.slot() <= watchedUpTo && position.slot() > watchedAfter) {
            recordedSlot = watchedAfter;
            write(position.equals(lastEnd) ? State.CALLING_AGAIN : State.CALLING, position, true);
        }
    }

    /** Follows that call, so that it is not blamed for a later end of the process. */
    public void afterCall() {
        if (isInCall) {
            write(State.RUNNING, null, true);
        }
    }

    /**
     * Precedes the report of applied slots.
     *
     * @param isAhead whether this process has passed everything that earlier ones have applied
     */
    public void onApplied(long slot, boolean isAhead) {
        advanceTo(new Position(slot + 1, 0), isAhead);
        if (cacheId != 0 || file != null || Math.abs(slot - recordedSlot) >= SLOTS_PER_RECORD) {
            recordedSlot = slot;
            write(State.RUNNING, null, cacheId != 0);
        }
    }

    /** Follows a call that has failed or was not made. For {@code isAhead}, see {@link #onApplied}. */
    public void onFailed(Skip call, boolean isAhead) {
        long slot = call.position().slot();
        // A check has the position of its carrier, so entries at later positions can precede it.
        advanceTo(call.check() == 0 ? call.position() : new Position(slot + 1, 0), isAhead);
        recordedSlot = slot - 1;
        write(State.RUNNING, null, cacheId != 0);
    }

    private void advanceTo(Position next, boolean isAhead) {
        if (firstUnapplied == null ? isAhead : next.compareTo(firstUnapplied) > 0) {
            firstUnapplied = next;
        }
    }

    /**
     * Records that this process applies nothing more.
     *
     * @param isIntact false if an error may have interrupted a slot that this file does not know
     */
    public void close(boolean isIntact) {
        write(isIntact ? State.CLOSED : State.RUNNING, null, false);
        isOff = true;
    }

    private void write(State state, @Nullable Position call, boolean staysOpen) {
        if (isOff) {
            return;
        }
        isInCall = call != null;
        var record = new ProgressRecord(incarnation, boot, cacheId, state, firstUnapplied, recordedSlot, call);
        try {
            if (file == null) {
                file = directory.openToWrite(NAME);
            }
            StorageIo.writeFully(file, record.encodeInto(buffer), 0);
            if (!staysOpen) {
                closeFile();
            }
        } catch (IOException failed) {
            giveUp(failed);
        }
    }

    /** The node can work without the file, for example on a full disk. But an outdated record must not stay. */
    private void giveUp(IOException cause) {
        isOff = true;
        try {
            closeFile();
            if (directory.status(NAME) != null) {
                directory.delete(NAME);
            }
        } catch (IOException undeleted) {
            cause.addSuppressed(undeleted);
            throw new UncheckedIOException("the file " + NAME + " in " + directory + " cannot be written", cause);
        }
    }

    private void closeFile() throws IOException {
        StorageFile open = file;
        file = null;
        if (open != null) {
            open.close();
        }
    }
}
