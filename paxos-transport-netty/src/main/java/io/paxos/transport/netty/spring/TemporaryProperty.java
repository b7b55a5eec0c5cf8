// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import java.util.Map;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.type.AnnotationMetadata;

/** Sets the property for {@link TemporaryNode}. Spring runs a selector before the auto-configuration's conditions. */
record TemporaryProperty(Environment environment) implements ImportSelector {
    @Override
    public String[] selectImports(AnnotationMetadata importingClass) {
        ((ConfigurableEnvironment) environment)
                .getPropertySources()
                .addFirst(new MapPropertySource(
                        "temporaryNode", Map.of("paxos.temporary", "true", "paxos.auto-start", "true")));
        return new String[0];
    }
}
