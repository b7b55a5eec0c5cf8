// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A {@link DurableRecord} in the form in which a log file (segment) stores it.
 *
 * @param type the record type
 * @param slot 0 if the type has none
 * @param ballot {@link Ballot#NONE} if the type has none
 * @param payload the bytes after the header. A value is not copied, and keeps its original checksum
 */
record EncodedRecord(RecordType type, long slot, Ballot ballot, Value payload) {

    private static final Value EMPTY_PAYLOAD = Value.of(new byte[0]);

    /** The record that {@link Journal#markIdle} appends to prove that the last batch has reached the disk. */
    static final EncodedRecord IDLE_MARK = new EncodedRecord(RecordType.IDLE_MARK, 0, Ballot.NONE, EMPTY_PAYLOAD);

    /**
     * Encodes any record except those about the cluster's bootstrap and membership, which go into the {@link Identity}
     * file.
     */
    static EncodedRecord of(DurableRecord record) {
        if (record instanceof DurableRecord.Promised promised) {
            return new EncodedRecord(RecordType.PROMISE, 0, promised.ballot(), longPayload(promised.attempt()));
        }
        if (record instanceof DurableRecord.Accepted accepted) {
            return of(RecordType.ACCEPT, accepted.proposal());
        }
        if (record instanceof DurableRecord.Chosen chosen) {
            return of(RecordType.CHOSEN, chosen.proposal());
        }
        if (record instanceof DurableRecord.KnownChosen mark) {
            return new EncodedRecord(RecordType.KNOWN_CHOSEN, mark.slot(), Ballot.NONE, EMPTY_PAYLOAD);
        }
        if (record instanceof DurableRecord.Trimmed trimmed) {
            return new EncodedRecord(RecordType.TRIM, trimmed.floor(), Ballot.NONE, EMPTY_PAYLOAD);
        }
        if (record instanceof DurableRecord.Booted booted) {
            return new EncodedRecord(RecordType.BOOT, 0, Ballot.NONE, longPayload(booted.boot()));
        }
        throw new IllegalArgumentException("record: " + record + " does not belong in a segment");
    }

    private static EncodedRecord of(RecordType type, Proposal proposal) {
        return new EncodedRecord(type, proposal.slot(), proposal.ballot(), proposal.value());
    }

    private static Value longPayload(long number) {
        return Value.of(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    /** Returns the slot of the value in this record, or 0 if it holds no value. */
    long valueSlot() {
        return type.holdsValue() ? slot : 0;
    }

    /** Returns the length of header and payload in bytes. */
    long length() {
        return RecordHeader.BYTES + (long) payload.length();
    }

    /**
     * Returns the decoded record, or null for an {@link #IDLE_MARK}.
     *
     * @throws IllegalArgumentException if slot, ballot or payload do not match the type
     */
    @Nullable
    DurableRecord decode() {
        return switch (type) {
            case PROMISE -> {
                require(slot == 0 && payload.length() == Long.BYTES);
                yield new DurableRecord.Promised(ballot, payload.buffer().getLong());
            }
            case ACCEPT -> new DurableRecord.Accepted(new Proposal(slot, ballot, payload));
            case CHOSEN -> new DurableRecord.Chosen(new Proposal(slot, ballot, payload));
            case KNOWN_CHOSEN -> {
                require(ballot.isNone() && payload.length() == 0);
                yield new DurableRecord.KnownChosen(slot);
            }
            case TRIM -> {
                require(ballot.isNone() && payload.length() == 0);
                yield new DurableRecord.Trimmed(slot);
            }
            case BOOT -> {
                require(slot == 0 && ballot.isNone() && payload.length() == Long.BYTES);
                yield new DurableRecord.Booted(payload.buffer().getLong());
            }
            case IDLE_MARK -> {
                require(slot == 0 && ballot.isNone() && payload.length() == 0);
                yield null;
            }
        };
    }

    private void require(boolean fieldsMatchType) {
        if (!fieldsMatchType) {
            throw new IllegalArgumentException("record of type " + type + " with slot " + slot + ", ballot " + ballot
                    + " and a payload of " + payload.length() + " bytes");
        }
    }
}
