// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Generates the valid and invalid requests of one connection, for every command of the server.
 *
 * <p>Replies do not depend on timing: a lifetime is either over, or a new multiple of {@link #LIFETIME_UNIT_SECONDS}.
 * The generators avoid the differences that the manual lists, and requests on which Redis 7 and 8 disagree.
 */
final class RandomRedisCommands {

    /**
     * One request.
     *
     * @param redisWords the equivalent for Redis; if empty, the reply must equal the previous one
     * @param silent whether the client has suppressed the reply
     */
    record Request(List<String> words, List<String> redisWords, boolean silent) {

        static Request of(List<String> words) {
            return new Request(words, words, false);
        }

        String name() {
            return words.get(0).toUpperCase(Locale.ROOT);
        }
    }

    static final long LIFETIME_UNIT_SECONDS = 10_000;

    static final List<String> KEYS =
            List.of("a", "b", "c", "ab", "a*", "[a]", "a\\", "k-1", "\0\377", "x\r\ny", "\351", "");

    private static final List<String> NUMBERS =
            split("0 1 -1 7 42 9223372036854775807 9223372036854775806 -9223372036854775807 -9223372036854775808");
    private static final List<String> NOT_NUMBERS =
            List.of("", "x", " 1", "1 ", "+1", "01", "-0", "1.0", "-", "9223372036854775808", "1\0");
    private static final List<String> TEXTS = List.of("v", "", "$-1\r\n", "*-1\r\n", "\377\0", "y".repeat(300));
    private static final List<String> GLOB = split("* * ? a b k [ ] ^ - \\ [a-c] [^a] [c-a] 1");
    private static final List<String> NAMES = List.of("me", "you", "", "a b", "x\ny", "\351", "!~");
    private static final List<String> NOT_QUEUED = split(
            "ONCE CLIENT HELLO READONLY READWRITE BGSAVE MEMBER FAILOVER HOST GROUP TRANSACTION FLUSHALL FLUSHDB");
    private static final String COMPARE_AND_SET = "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end"
            + " redis.call('SET', KEYS[1], ARGV[2], 'KEEPTTL') return 1";

    private final SplittableRandom random;
    private final boolean redisHasSetInfo;
    private final String onceName;
    private final long startSeconds = System.currentTimeMillis() / 1_000;
    private final Map<String, Supplier<List<Request>>> generators = new TreeMap<>();

    /** Each name occurs as often as its weight. */
    private final List<String> weightedNames = new ArrayList<>();

    private final Supplier<Long> newLifetimeUnits;
    private boolean inTransaction;
    private long onceNumber;

    /**
     * Creates the generators.
     *
     * @param newLifetimeUnits never returns the same positive number twice, over all connections
     */
    RandomRedisCommands(SplittableRandom random, Supplier<Long> newLifetimeUnits, boolean redisHasSetInfo) {
        this.random = random;
        this.newLifetimeUnits = newLifetimeUnits;
        this.redisHasSetInfo = redisHasSetInfo;
        this.onceName = "client" + random.nextLong();
        defineStringCommands();
        defineKeyCommands();
        defineConnectionCommands();
        defineOwnCommands();
    }

    /** Returns the commands that have a generator. */
    Set<String> names() {
        return generators.keySet();
    }

    /** Returns a request, with any others that it needs. */
    List<Request> next() {
        String name = inTransaction && oneIn(5) ? pick("EXEC", "EXEC", "EXEC", "DISCARD") : pick(weightedNames);
        if (inTransaction && NOT_QUEUED.contains(name)) {
            // These abort a transaction, as an unknown command does in Redis.
            List<String> words = name.equals("CLIENT") ? split("CLIENT ID") : List.of(name);
            return List.of(new Request(words, List.of("NOSUCH"), false));
        }
        List<Request> requests = oneIn(200)
                ? List.of(Request.of(split("NOSUCH a b")))
                : generators.get(name).get();
        for (Request each : requests) {
            boolean valid = each.words.size() == 1;
            switch (each.name()) {
                case "MULTI" -> inTransaction |= valid;
                case "DISCARD" -> inTransaction &= !valid;
                case "EXEC", "QUIT" -> inTransaction = false;
                default -> {}
            }
        }
        return requests;
    }

    private void defineStringCommands() {
        define("GET STRLEN GETDEL INCR DECR", 4, () -> List.of(key()));
        define("MGET", 4, this::keys);
        define("SETNX GETSET APPEND", 4, () -> List.of(key(), value()));
        define("INCRBY DECRBY", 4, () -> List.of(key(), pick(oneIn(6) ? NOT_NUMBERS : NUMBERS)));
        define("SETEX", 3, () -> List.of(key(), time("EX"), value()));
        define("PSETEX", 3, () -> List.of(key(), time("PX"), value()));
        define(
                "MSET MSETNX",
                4,
                () -> keys().stream()
                        .flatMap(key -> List.of(key, value()).stream())
                        .toList());
        defineScript("SET", 20, () -> {
            String key = key();
            List<String> options = options("NX XX GET KEEPTTL EX PX EXAT PXAT");
            // Redis 7 counts a key whose Unix time has passed until a command accesses it.
            return List.of(call("SET", join(List.of(key, value()), options)), Request.of(List.of("EXISTS", key)));
        });
        defineScript("GETEX", 6, () -> {
            String key = key();
            List<String> options = options("PERSIST EX PX EXAT PXAT");
            // Redis checks the time only if the key exists.
            return options.size() < 2
                    ? List.of(Request.of(join(List.of("GETEX", key), options)))
                    : List.of(Request.of(List.of("SETNX", key, "v")), call("GETEX", join(List.of(key), options)));
        });
    }

    private void defineKeyCommands() {
        define("TYPE TTL PTTL PERSIST", 4, () -> List.of(key()));
        define("DEL UNLINK EXISTS", 3, this::keys);
        define("DBSIZE", 3, List::of);
        define("FLUSHALL FLUSHDB", 1, () -> oneIn(4) ? List.of() : split(pick("SYNC", "x", "SYNC x", "now")));
        define("KEYS", 8, () -> List.of(pattern()));
        define(
                "SCAN",
                8,
                () -> join(
                        List.of(oneIn(8) ? pick("x", "1.5", "18446744073709551616") : "0", "COUNT", "1000"),
                        pick(List.of(
                                List.of(),
                                List.of("MATCH", pattern()),
                                List.of("match", pattern()),
                                List.of("TYPE", pick("string", "STRING", "list")),
                                List.of("COUNT", pick("0", "-1", "x"))))));
        for (String each : split("EXPIRE:EX PEXPIRE:PX EXPIREAT:EXAT PEXPIREAT:PXAT")) {
            String[] nameAndUnit = each.split(":", -1);
            define(nameAndUnit[0], 5, () -> join(List.of(key(), time(nameAndUnit[1])), options("NX XX GT LT")));
        }
    }

    private void defineConnectionCommands() {
        define("MULTI", 14, List::of);
        define("EXEC DISCARD UNWATCH QUIT LASTSAVE", 1, List::of);
        defineScript("WATCH", 8, () -> List.of(Request.of(join(List.of("WATCH"), keys()))));
        define("PING", 2, () -> pick(List.of(List.of(), List.of(value()), List.of("a", "b"))));
        define("ECHO", 1, () -> List.of(value()));
        define("SELECT", 2, () -> List.of(pick("0", "0", "1", "99", "-1", "x", "")));
        // In a pipeline, Redis 8 sends no reply to AUTH with an unknown user.
        defineChoice("AUTH", 1, () -> oneIn(3) ? List.of() : split(pick("secret", "a b c")));
        defineChoice("ACL", 1, () -> split(pick("WHOAMI", "whoami", "WHOAMI x", "NOSUCH")));
        define("INFO", 1, () -> oneIn(2) ? List.of() : List.of(pick("server", "nosuch")));
        define("BGSAVE", 1, () -> oneIn(4) ? List.of() : split(pick("schedule", "x", "SCHEDULE x")));
        define(
                "CONFIG",
                3,
                () -> split(pick(
                        "GET",
                        "NOSUCH",
                        "GET save",
                        "get SAVE",
                        "GET nosuch",
                        "GET sav?",
                        "GET SAV*",
                        "GET append*",
                        "GET [d-e]ata*",
                        "GET save databases sav*",
                        "GET *")));
        defineChoice("COMMAND", 1, () -> split(pick("COUNT", "count", "COUNT x", "NOSUCH")));
        defineChoice(
                "HELLO",
                4,
                () -> pick(List.of(
                        List.of(),
                        List.of(pick("2", "3", "3", "1", "4", "x")),
                        List.of(pick("2", "3"), "SETNAME", pick(NAMES)),
                        List.of(pick("2", "3"), pick("SETNAME", "Auth", "NOSUCH")))));
        defineScript("CLIENT", 6, this::client);
    }

    private List<Request> client() {
        Request silentWrite = silent(List.of("INCR", key()));
        return switch (random.nextInt(8)) {
            case 0 -> List.of(silent(split("CLIENT REPLY SKIP")), silentWrite, Request.of(split("PING")));
            case 1 -> List.of(silent(split("CLIENT REPLY OFF")), silentWrite, Request.of(split("client reply on")));
            case 2, 3 -> List.of(call("CLIENT", List.of("SETNAME", pick(NAMES))));
            case 4, 5 -> List.of(call("CLIENT", List.of("GETNAME")));
            case 6 -> List.of(call("CLIENT", split(pick("ID", "NOSUCH", "REPLY maybe"))));
            default ->
                redisHasSetInfo
                        ? List.of(call("CLIENT", List.of("SETINFO", pick("lib-name", "LIB-VER", "x"), pick(NAMES))))
                        : client();
        };
    }

    /** Defines the commands that Redis lacks, or that have another meaning there. */
    private void defineOwnCommands() {
        defineScript("CAS", 5, () -> {
            List<String> arguments = List.of(key(), pick("v", "1", "0", ""), value());
            List<String> script = join(List.of("EVAL", COMPARE_AND_SET, "1"), arguments);
            return List.of(new Request(join(List.of("CAS"), arguments), script, false));
        });
        defineScript("ONCE", 3, () -> {
            List<String> write = pick(List.of(
                    List.of("INCR", key()),
                    List.of("APPEND", key(), "1"),
                    List.of("GETDEL", key()),
                    List.of("SET", key(), value(), "GET", "PXAT", futureTime("PXAT"))));
            List<String> words = join(List.of("ONCE", onceName, Long.toString(++onceNumber)), write);
            return List.of(new Request(words, write, false), new Request(words, List.of(), false));
        });
        // On a single node, every read level gives the same replies.
        for (String name : split("READONLY READWRITE")) {
            defineScript(name, 1, () -> List.of(new Request(List.of(name), split("SELECT 0"), false)));
        }
        // Redis has no members, and a single node has no successor. So both servers refuse these.
        defineChoice("MEMBER", 1, () -> split(pick("NOSUCH", "LIST x", "ADD")));
        defineChoice("HOST", 1, () -> split(pick("NOSUCH", "LIST x")));
        defineChoice("GROUP", 1, () -> split(pick("NOSUCH", "LIST x")));
        defineChoice("TRANSACTION", 1, () -> split(pick("NOSUCH", "LIST x")));
        defineChoice("FAILOVER", 1, () -> split(pick("x", "TO", "TO x")));
    }

    /** Defines commands whose requests sometimes lack an argument, or have one too many. */
    private void define(String names, int weight, Supplier<List<String>> arguments) {
        split(names).forEach(name -> defineScript(name, weight, () -> List.of(call(name, arguments.get()))));
    }

    private void defineChoice(String name, int weight, Supplier<List<String>> arguments) {
        defineScript(name, weight, () -> List.of(Request.of(join(List.of(name), arguments.get()))));
    }

    private void defineScript(String name, int weight, Supplier<List<Request>> requests) {
        generators.put(name, requests);
        weightedNames.addAll(Collections.nCopies(weight, name));
    }

    private Request call(String name, List<String> arguments) {
        List<String> words = join(List.of(inAnyCase(name)), arguments);
        if (oneIn(25)) {
            words = words.size() > 1 && oneIn(2) ? words.subList(0, words.size() - 1) : join(words, List.of("extra"));
        }
        return Request.of(words);
    }

    private static Request silent(List<String> words) {
        return new Request(words, words, true);
    }

    private String key() {
        return pick(oneIn(2) ? KEYS.subList(0, 3) : KEYS);
    }

    private List<String> keys() {
        List<String> keys = new ArrayList<>();
        for (int left = random.nextInt(1, 5); left > 0; left--) {
            keys.add(key());
        }
        return keys;
    }

    private String value() {
        return pick(pick(List.of(NUMBERS, NUMBERS, NOT_NUMBERS, TEXTS)));
    }

    private String pattern() {
        StringBuilder pattern = new StringBuilder();
        for (int left = random.nextInt(6); left > 0; left--) {
            pattern.append(pick(GLOB));
        }
        return pattern.toString().replaceFirst("^\\*+$", "*");
    }

    private List<String> options(String names) {
        List<String> words = new ArrayList<>();
        for (int left = pick(List.of(0, 1, 1, 1, 2, 2, 3)); left > 0; left--) {
            String name = oneIn(30) ? "NOSUCH" : pick(split(names));
            words.add(inAnyCase(name));
            if (name.matches("[EP]X(AT)?")) {
                words.add(time(name));
            }
        }
        return words;
    }

    private String time(String unit) {
        return switch (random.nextInt(12)) {
            case 0 -> pick(NOT_NUMBERS);
            case 1 -> pick("0", "-1", "-9223372036854775808", unit.equals("PXAT") ? "-7" : "9223372036854775807");
            case 2 -> unit.endsWith("AT") ? "1000" : "-1000";
            default -> futureTime(unit);
        };
    }

    private String futureTime(String unit) {
        long seconds = newLifetimeUnits.get() * LIFETIME_UNIT_SECONDS + (unit.endsWith("AT") ? startSeconds : 0);
        return Long.toString(unit.startsWith("P") ? seconds * 1_000 : seconds);
    }

    private String inAnyCase(String word) {
        return oneIn(3) ? word.toLowerCase(Locale.ROOT) : word;
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private String pick(String... choices) {
        return pick(List.of(choices));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static List<String> split(String words) {
        return List.of(words.split(" ", -1));
    }

    private static List<String> join(List<String> first, List<String> second) {
        List<String> all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }
}
