// SPDX-License-Identifier: Apache-2.0
/**
 * Converts values to JSON and back, without changing them. {@code docs/reference/json-format.md} specifies the bytes.
 *
 * <p>Jackson takes objects apart and builds them. All decisions are in classes that serve both of its versions, and the
 * classes named {@code Jackson2…} and {@code Jackson3…} only connect them. {@link IgnoredFields} works without Jackson.
 *
 * <p>A value that would be read back as another one must never be encoded. A stored value must never be converted.
 */
@NullMarked
package io.paxos.internal.json;

import org.jspecify.annotations.NullMarked;
