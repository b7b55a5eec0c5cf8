// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

/**
 * A command as the state machine receives it.
 *
 * <p><em>Agreed time</em> is a clock that all replicas derive from the leaders' timestamps in the log. <b>It is not a
 * time of day.</b> It starts near zero at the cluster's first start. Use it for durations, such as the term of a lease.
 * If the state needs a date, the client puts the date into the command.
 *
 * <p>The state machine sees agreed time advance only with commands. A query can therefore show a lease that has
 * expired in the meantime. Use a command for any decision that depends on expiry.
 *
 * @param position the place in the log. Positions are unique and ordered, so they can serve as fencing tokens
 * @param agreedTimeMillis the leader's timestamp in milliseconds. It is the same on every replica and never decreases
 * @param session the session that submitted the command
 * @param command the submitted bytes. The state machine owns the array
 */
@SuppressWarnings("ArrayRecordComponent") // Entries are not compared.
public record Entry(Position position, long agreedTimeMillis, SessionId session, byte[] command) {

    @Override
    public String toString() {
        return "Entry[position=" + position + ", agreedTimeMillis=" + agreedTimeMillis + ", session=" + session
                + ", command=" + BytesPreview.of(command) + "]";
    }
}
