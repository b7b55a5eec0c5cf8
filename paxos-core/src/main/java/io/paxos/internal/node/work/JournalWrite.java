// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.model.DurableRecord;
import java.util.List;

/** The records that one protocol step produced. The driver numbers its writes with {@code sequence}. */
public record JournalWrite(long sequence, List<DurableRecord> records) {}
