// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a type or method that is public only because other packages of the library use it. Any version may change or
 * remove it.
 *
 * <p>Javadoc and IDEs show this mark, and a compiler does not warn about it. A tool such as ArchUnit can keep
 * the marked types out of your code.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Internal {}
