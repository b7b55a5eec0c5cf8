// SPDX-License-Identifier: Apache-2.0
/**
 * Takes one transaction from its commands to its outcome. Routes, results and the time come in, and submissions go out.
 * It must never submit a transaction again unless a log has aborted or refused the previous attempt.
 */
@NullMarked
package io.paxos.commit.run;

import org.jspecify.annotations.NullMarked;
