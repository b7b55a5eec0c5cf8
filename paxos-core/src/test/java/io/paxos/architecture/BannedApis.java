// SPDX-License-Identifier: Apache-2.0
package io.paxos.architecture;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Groups of APIs that some layers must not use. */
@SuppressWarnings("ImmutableEnumChecker") // Predicates without state.
enum BannedApis {
    /** Concurrency would let the same events produce different effects. */
    THREADS(
            type -> isOneOf(
                            type,
                            "java.lang.Thread",
                            "java.lang.ThreadLocal",
                            "java.lang.InheritableThreadLocal",
                            "java.util.Timer",
                            "java.util.TimerTask")
                    || isIn(type, "java.util.concurrent"),
            call -> isCalled(call, "parallelStream") || isCalled(call, "parallel")),

    /** Like {@link #THREADS}, but allows futures that other code completes. */
    THREADS_BUT_FUTURES(
            type -> THREADS.types.test(type)
                    && !isOneOf(
                            type,
                            "java.util.concurrent.CompletableFuture",
                            "java.util.concurrent.CompletionStage",
                            "java.util.concurrent.CompletionException",
                            "java.util.concurrent.CancellationException",
                            "java.util.concurrent.ExecutionException",
                            "java.util.concurrent.TimeoutException",
                            "java.util.concurrent.TimeUnit"),
            call -> THREADS.calls.test(call) || BannedApis.runsInTheCommonPool(call)),

    /** Threads need names, limits and a shutdown, which only the runtime and the callback layer provide. */
    NEW_THREADS(
            type -> false,
            call -> (isConstructor(call)
                            && (call.getTarget().getOwner().isAssignableTo("java.lang.Thread")
                                    || call.getTarget().getOwner().isAssignableTo("java.util.Timer")
                                    || call.getTarget()
                                            .getOwner()
                                            .isAssignableTo("java.util.concurrent.ThreadPoolExecutor")
                                    || call.getTarget().getOwner().isAssignableTo("java.util.concurrent.ForkJoinPool")))
                    || isOwnedBy(call, "java.util.concurrent.Executors")
                    || isCalled(call, "newThread")
                    || isCalled(call, "commonPool")
                    || isCalled(call, "parallelStream")
                    || BannedApis.runsInTheCommonPool(call)),

    /** Events carry the time. Code that reads a clock cannot be replayed. */
    CLOCKS(
            type -> isOneOf(type, "java.time.Clock", "java.time.InstantSource"),
            call -> isOneOf(call, "java.lang.System", "nanoTime", "currentTimeMillis")
                    || (isCalled(call, "now") && isIn(call.getTarget().getOwner(), "java.time"))
                    || (isConstructor(call)
                            && isOwnedBy(call, "java.util.Date")
                            && parameters(call).isEmpty())),

    /** Pure code returns the records to write. The caller writes them. */
    FILES(
            type -> isOneOf(
                            type,
                            "java.io.File",
                            "java.io.FileDescriptor",
                            "java.io.FileInputStream",
                            "java.io.FileOutputStream",
                            "java.io.FileReader",
                            "java.io.FileWriter",
                            "java.io.RandomAccessFile")
                    || isIn(type, "java.nio.file")
                    || isIn(type, "java.nio.channels"),
            call -> false),

    SOCKETS(type -> isIn(type, "java.net") || isIn(type, "java.nio.channels") || isIn(type, "io.netty"), call -> false),

    /** A pure step returns its effects. The caller may log them. */
    LOGGERS(
            type -> isIn(type, "org.slf4j")
                    || isIn(type, "java.util.logging")
                    || isOneOf(type, "java.lang.System$Logger"),
            call -> isOneOf(call, "java.lang.Throwable", "printStackTrace")
                    || isOneOf(call, "java.lang.System", "out", "err")),

    /** All randomness comes from a seed that the caller passes. */
    GLOBAL_RANDOMNESS(
            type -> isOneOf(type, "java.security.SecureRandom", "java.util.concurrent.ThreadLocalRandom"),
            call -> isOneOf(call, "java.lang.Math", "random")
                    || isOneOf(call, "java.lang.StrictMath", "random")
                    || isOneOf(call, "java.util.UUID", "randomUUID")
                    || isOneOf(call, "java.util.random.RandomGenerator", "getDefault", "of")
                    || (isOneOf(call, "java.util.Collections", "shuffle")
                            && parameters(call).size() == 1)
                    || (isConstructor(call)
                            && (isOwnedBy(call, "java.util.Random") || isOwnedBy(call, "java.util.SplittableRandom"))
                            && parameters(call).isEmpty())),

    /** The iteration order of these collections can differ between JVMs. */
    HASH_ORDER(
            type -> isOneOf(
                    type,
                    "java.util.HashMap",
                    "java.util.HashSet",
                    "java.util.Hashtable",
                    "java.util.IdentityHashMap",
                    "java.util.WeakHashMap",
                    "java.util.concurrent.ConcurrentHashMap"),
            call -> isOneOf(call, "java.util.Map", "of", "ofEntries", "copyOf")
                    || isOneOf(call, "java.util.Set", "of", "copyOf")
                    || isOneOf(call, "java.lang.System", "identityHashCode")
                    || (isOneOf(
                                    call,
                                    "java.util.stream.Collectors",
                                    "toMap",
                                    "toSet",
                                    "toUnmodifiableMap",
                                    "toUnmodifiableSet",
                                    "groupingBy")
                            && parameters(call).stream().noneMatch(type -> type.isEquivalentTo(Supplier.class)))),

    /** An algorithm must not depend on the environment of its process. */
    PROCESS(
            type -> isOneOf(type, "java.lang.Process", "java.lang.ProcessBuilder", "java.lang.Runtime"),
            call -> isOneOf(
                    call, "java.lang.System", "getProperty", "getProperties", "getenv", "exit", "gc", "setProperty"));

    private final Predicate<JavaClass> types;
    private final Predicate<JavaAccess<?>> calls;

    BannedApis(Predicate<JavaClass> types, Predicate<JavaAccess<?>> calls) {
        this.types = types;
        this.calls = calls;
    }

    /** Fails for each use of these groups: as a type, in a call, or in a method reference. */
    static ArchCondition<JavaClass> useNone(BannedApis... families) {
        return new ArchCondition<>("use none of " + Arrays.toString(families)) {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                for (BannedApis family : families) {
                    for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                        if (family.types.test(dependency.getTargetClass().getBaseComponentType())) {
                            events.add(
                                    SimpleConditionEvent.violated(type, family + ": " + dependency.getDescription()));
                        }
                    }
                    for (JavaAccess<?> access : type.getAccessesFromSelf()) {
                        if (family.calls.test(access)) {
                            events.add(SimpleConditionEvent.violated(type, family + ": " + access.getDescription()));
                        }
                    }
                }
            }
        };
    }

    private static boolean runsInTheCommonPool(JavaAccess<?> call) {
        return isOneOf(call, "java.util.concurrent.CompletableFuture", "supplyAsync", "runAsync", "delayedExecutor")
                && parameters(call).stream().noneMatch(type -> type.getName().equals("java.util.concurrent.Executor"));
    }

    private static boolean isIn(JavaClass type, String packageName) {
        return type.getPackageName().equals(packageName)
                || type.getPackageName().startsWith(packageName + ".");
    }

    private static boolean isOneOf(JavaClass type, String... names) {
        return List.of(names).contains(type.getName());
    }

    private static boolean isOneOf(JavaAccess<?> access, String owner, String... members) {
        return isOwnedBy(access, owner)
                && List.of(members).contains(access.getTarget().getName());
    }

    private static boolean isOwnedBy(JavaAccess<?> access, String owner) {
        return access.getTarget().getOwner().getName().equals(owner);
    }

    private static boolean isCalled(JavaAccess<?> access, String name) {
        return access.getTarget().getName().equals(name);
    }

    private static boolean isConstructor(JavaAccess<?> access) {
        return access.getTarget() instanceof AccessTarget.ConstructorCallTarget
                || access.getTarget() instanceof AccessTarget.ConstructorReferenceTarget;
    }

    private static List<JavaClass> parameters(JavaAccess<?> access) {
        return access.getTarget() instanceof AccessTarget.CodeUnitAccessTarget target
                ? target.getRawParameterTypes()
                : List.of();
    }
}
