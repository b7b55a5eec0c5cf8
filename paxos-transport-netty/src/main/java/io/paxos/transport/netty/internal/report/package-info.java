// SPDX-License-Identifier: Apache-2.0
/**
 * Describes a node as named fields, for the admin port, the status page and the Redis command {@code INFO}. This
 * package only reads, and never waits for a node. Internal: applications must not depend on it.
 */
@NullMarked
package io.paxos.transport.netty.internal.report;

import org.jspecify.annotations.NullMarked;
