// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.paxos.transport.netty.ClientRight;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The right that each Redis command needs. A command that is missing here needs {@code admin}. */
final class CommandRights {

    /** The commands that a client may send before it logs in. */
    private static final Set<String> BEFORE_LOGIN = Set.of("AUTH", "HELLO", "QUIT");

    private static final Set<String> LISTINGS = Set.of("MEMBER", "HOST", "GROUP", "TRANSACTION");
    /** These commands act on the hosts, or describe the groups and the readers of other users. */
    private static final Set<String> OF_OPERATORS =
            Set.of("BGSAVE", "FAILOVER", "MEMBER", "HOST", "GROUP", "TRANSACTION");

    private static final Map<String, ClientRight> RIGHTS = new HashMap<>();

    static {
        define(ClientRight.READ, "AUTH HELLO QUIT ACL CLIENT COMMAND CONFIG ECHO PING SELECT READONLY READWRITE");
        define(ClientRight.READ, "INFO LASTSAVE MULTI EXEC DISCARD UNWATCH CLUSTER ASKING");
        define(ClientRight.READ, "GET MGET STRLEN EXISTS TYPE DBSIZE KEYS SCAN TTL PTTL");
        define(ClientRight.WRITE, "SET SETNX SETEX PSETEX MSET MSETNX GETSET GETDEL GETEX APPEND CAS");
        define(ClientRight.WRITE, "INCR DECR INCRBY DECRBY DEL UNLINK EXPIRE PEXPIRE EXPIREAT PEXPIREAT PERSIST");
        define(ClientRight.WRITE, "WATCH ONCE");
        define(ClientRight.ADMIN, "BGSAVE FAILOVER FLUSHALL FLUSHDB MEMBER HOST GROUP TRANSACTION");
    }

    private CommandRights() {}

    private static void define(ClientRight right, String names) {
        Stream.of(names.split(" ", -1)).forEach(name -> RIGHTS.put(name, right));
    }

    static Set<String> names() {
        return Set.copyOf(RIGHTS.keySet());
    }

    /** Returns whether the command is denied to a user who is limited to groups. */
    static boolean needsAllGroups(String name) {
        return OF_OPERATORS.contains(name) || !RIGHTS.containsKey(name);
    }

    static boolean isAllowedBeforeLogin(String name) {
        return BEFORE_LOGIN.contains(name);
    }

    /** Returns the right for a request whose command exists. The name is in upper case. */
    static ClientRight of(String name, List<byte[]> call) {
        boolean listsMembers = LISTINGS.contains(name)
                && call.size() > 1
                && OptionParser.keyword(call.get(1)).equals("LIST");
        return listsMembers ? ClientRight.READ : RIGHTS.getOrDefault(name, ClientRight.ADMIN);
    }
}
