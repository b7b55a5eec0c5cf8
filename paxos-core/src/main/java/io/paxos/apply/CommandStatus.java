// SPDX-License-Identifier: Apache-2.0
package io.paxos.apply;

import io.paxos.session.SessionResult;
import io.paxos.session.SessionTable;
import org.jspecify.annotations.Nullable;

/**
 * The status of an earlier command.
 *
 * @param fate whether the command took effect
 * @param result its result if it took effect; otherwise null
 */
public record CommandStatus(
        SessionTable.Fate fate, @Nullable SessionResult result) {}
