// SPDX-License-Identifier: Apache-2.0
/** The text that describes the directory of a stopped node. The API and the command line share it. */
@NullMarked
package io.paxos.internal.inspection;

import org.jspecify.annotations.NullMarked;
