// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import io.paxos.internal.base.log.Loggers;
import io.paxos.tables.Table;
import java.lang.reflect.Modifier;
import java.util.LinkedHashSet;
import java.util.Set;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ReflectionUtils;

/** Finds the tables of an application, so that the node compares them with the cluster's before it gets requests. */
final class TableConstants {
    private TableConstants() {}

    /** Returns the beans that are tables, and the tables in the static fields of the classes of all beans. */
    static Table<?, ?>[] findIn(ListableBeanFactory beans) {
        Set<Table<?, ?>> tables = new LinkedHashSet<>();
        for (Table<?, ?> table : beans.getBeansOfType(Table.class, false, false).values()) {
            tables.add(table);
        }
        for (String name : beans.getBeanDefinitionNames()) {
            Class<?> type = beans.getType(name, false);
            if (type != null) {
                addConstants(type, tables);
            }
        }
        return tables.toArray(new Table<?, ?>[0]);
    }

    private static void addConstants(Class<?> type, Set<Table<?, ?>> tables) {
        try {
            ReflectionUtils.doWithFields(
                    type,
                    field -> {
                        if (field.trySetAccessible() && field.get(null) instanceof Table<?, ?> table) {
                            tables.add(table);
                        }
                    },
                    field -> field.getType() == Table.class && Modifier.isStatic(field.getModifiers()));
        } catch (IllegalStateException | LinkageError unreadable) {
            // A field can have the type of a missing library. The first use of each table still compares it.
            Loggers.of(TableConstants.class).debug("cannot read the fields of {}", type.getName(), unreadable);
        }
    }
}
