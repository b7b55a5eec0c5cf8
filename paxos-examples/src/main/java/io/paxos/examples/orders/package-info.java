// SPDX-License-Identifier: Apache-2.0
/** An order service on tables, with indexes, pages, mails, a nightly job and changes of its schema. */
@NullMarked
package io.paxos.examples.orders;

import org.jspecify.annotations.NullMarked;
