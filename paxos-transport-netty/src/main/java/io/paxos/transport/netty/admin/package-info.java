// SPDX-License-Identifier: Apache-2.0
/**
 * The HTTP port for operators: probes, metrics, the status page, and changes of members and leader. See
 * {@link io.paxos.transport.netty.admin.AdminServer}.
 *
 * <p>What must never happen: a change without the secret, a probe of liveness that waits for the node or the
 * application, or a text that becomes markup in the page.
 */
@NullMarked
package io.paxos.transport.netty.admin;

import org.jspecify.annotations.NullMarked;
