// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

/** The agreed time and the commit time that the state machine sees in an entry. */
public record EntryTimes(long agreedMillis, long commitMicros) {}
