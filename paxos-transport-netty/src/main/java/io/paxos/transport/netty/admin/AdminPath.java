// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import java.util.Arrays;
import java.util.Optional;

/** The paths of the admin port. Any client may read a path. A {@code POST} always needs the secret. */
enum AdminPath {
    PAGE("/", Methods.GET),
    /** The pages with some of a host's groups, which have many paths. */
    GROUP_PAGES("", Methods.GET),
    LIVE("/live", Methods.GET),
    READY("/ready", Methods.GET),
    ADMITTED("/admitted", Methods.GET),
    RESTARTABLE("/restartable", Methods.GET),
    METRICS("/metrics", Methods.GET),
    STATUS("/status", Methods.GET),
    INFO("/info", Methods.GET),
    MEMBERS("/members", Methods.GET_AND_POST),
    HOSTS("/hosts", Methods.GET_AND_POST),
    GROUPS("/groups", Methods.GET_AND_POST),
    TRANSACTIONS("/transactions", Methods.GET_AND_POST),
    LEADER("/leader", Methods.POST),
    RELEASE("/release", Methods.POST),
    SNAPSHOT("/snapshot", Methods.POST),
    FAILED_COMMAND("/failed-command", Methods.POST),
    SKIP("/skip", Methods.POST),
    TABLES("/tables", Methods.POST);

    private enum Methods {
        GET,
        POST,
        GET_AND_POST
    }

    private final String text;
    private final Methods methods;

    AdminPath(String text, Methods methods) {
        this.text = text;
        this.methods = methods;
    }

    static Optional<AdminPath> of(String path) {
        return HostSections.isPathOfGroups(path)
                ? Optional.of(GROUP_PAGES)
                : Arrays.stream(values()).filter(each -> each.text.equals(path)).findFirst();
    }

    /** Returns whether the path answers {@code GET} and {@code HEAD}. Those answers must hold no user data. */
    boolean isReadable() {
        return methods != Methods.POST;
    }

    boolean acceptsPost() {
        return methods != Methods.GET;
    }
}
