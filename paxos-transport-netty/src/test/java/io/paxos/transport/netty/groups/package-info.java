// SPDX-License-Identifier: Apache-2.0
/** Tests and benchmarks with hosts in real processes. */
@NullMarked
package io.paxos.transport.netty.groups;

import org.jspecify.annotations.NullMarked;
