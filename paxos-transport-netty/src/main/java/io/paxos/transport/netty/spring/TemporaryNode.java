// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Import;

/**
 * Gives a Spring test one node in a temporary directory. It works next to {@code @SpringBootTest}, and next to a slice
 * such as {@code @WebMvcTest}. It has the effect of {@code paxos.temporary=true}:
 * <ul>
 *   <li>The node ignores the properties for its members, its directory, the secret and TLS between members.
 *   <li>Each of its ports is a free one on loopback, so several contexts run side by side.
 *   <li>A failure of the node does not end the JVM.
 *   <li>Tables run each function twice, which reveals its side effects.
 * </ul>
 *
 * <p>Tests that share a cached context also share the node's state. {@code @DirtiesContext} gives a new one.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Import(TemporaryProperty.class)
@ImportAutoConfiguration(PaxosAutoConfiguration.class)
public @interface TemporaryNode {}
