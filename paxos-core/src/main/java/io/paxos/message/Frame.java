// SPDX-License-Identifier: Apache-2.0
package io.paxos.message;

/**
 * A message between members, with the identity of its sender. Its content is hidden: a transport passes it on, or
 * converts it with {@link FrameCodec}. Immutable. Only the library implements this interface.
 */
public interface Frame {}
