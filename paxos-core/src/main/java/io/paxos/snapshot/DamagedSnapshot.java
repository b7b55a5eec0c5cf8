// SPDX-License-Identifier: Apache-2.0
package io.paxos.snapshot;

import io.paxos.model.Internal;

/**
 * A snapshot that failed verification. Internal: applications must not depend on this class.
 *
 * @param file its current name
 * @param offset offset of the damage, or -1 if none applies
 * @param reason a description for operators, including the path
 */
@Internal
public record DamagedSnapshot(String file, long offset, String reason) {}
