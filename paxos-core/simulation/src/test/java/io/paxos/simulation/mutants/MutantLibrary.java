// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import io.paxos.StateMachine;
import io.paxos.internal.simulation.Simulator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.DiagnosticCollector;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.slf4j.Logger;

/**
 * The whole library with one planted bug: its changed classes compiled in memory, all others loaded again around them.
 */
final class MutantLibrary {

    /** One for all mutants: what it read of the class path it need not read again. */
    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

    private static final StandardJavaFileManager FILES =
            COMPILER.getStandardFileManager(null, null, StandardCharsets.UTF_8);

    /** The unchanged class files by class name. Each planted bug loads hundreds of them. */
    private static final Map<String, byte[]> CLASS_FILES = new ConcurrentHashMap<>();

    private final ClassLoader loader;

    MutantLibrary(ClassLoader loader) {
        this.loader = loader;
    }

    /**
     * Plants a bug.
     *
     * @throws AssertionError if the source has moved on, or the change does not compile; the message says what to do
     */
    static MutantLibrary with(Mutant mutant) {
        return new MutantLibrary(new Loader(compile(mutant)));
    }

    /** Returns the changed text by file. Fails unless each snippet occurs once. */
    static Map<String, String> changedSources(Mutant mutant) {
        Map<String, String> changed = new TreeMap<>();
        for (Mutant.Edit edit : mutant.edits()) {
            String source =
                    changed.containsKey(edit.file()) ? changed.get(edit.file()) : SourceTree.MAIN.read(edit.file());
            changed.put(edit.file(), change(mutant, edit, source));
        }
        return changed;
    }

    /** Runs seeds in the unchanged library. */
    static LongFunction<String[]> untouched(RunKind runs) {
        return seed -> new SeedRunner().apply(seed, runs.name());
    }

    /** White space counts as one blank, so that the formatter may break lines as it likes. */
    private static String change(Mutant mutant, Mutant.Edit edit, String source) {
        String words = Stream.of(edit.original().strip().split("\\s+"))
                .map(Pattern::quote)
                .collect(Collectors.joining("\\s+"));
        Matcher place = Pattern.compile(words).matcher(source);
        long places = place.results().count();
        if (places != 1) {
            throw new AssertionError("planted bug " + mutant.id() + ": its snippet occurs " + places + " times in "
                    + edit.file() + ", not once. The code was changed: plant the bug anew in the ledger, as hazard "
                    + mutant.hazard() + " would look in the new code, and record it with -Dmutants.search=true."
                    + " The snippet:\n" + edit.original());
        }
        return place.reset().replaceFirst(Matcher.quoteReplacement(edit.replacement()));
    }

    // ---- compiling ------------------------------------------------------------------------------------------

    /** Returns the class files of the changed sources, by class name. */
    static synchronized Map<String, byte[]> compile(Mutant mutant) {
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        List<Source> units = new ArrayList<>();
        changedSources(mutant).forEach((file, text) -> units.add(new Source(file, text)));
        Classes classes = new Classes(FILES);
        // With the options of the build, unchanged classes keep their members.
        List<String> options = List.of("-proc:none", "-nowarn", "-g", "-parameters", "-classpath", classPath());
        boolean compiled = COMPILER.getTask(null, classes, diagnostics, options, null, units)
                .call();
        if (!compiled) {
            throw new AssertionError(
                    "planted bug " + mutant.id() + " does not compile: " + diagnostics.getDiagnostics());
        }
        Map<String, byte[]> bytes = new TreeMap<>();
        classes.written.forEach((name, out) -> bytes.put(name, out.toByteArray()));
        return bytes;
    }

    private static String classPath() {
        StringBuilder path = new StringBuilder();
        for (Class<?> each : List.of(StateMachine.class, Simulator.class, Logger.class, NullMarked.class)) {
            path.append(path.isEmpty() ? "" : java.io.File.pathSeparator).append(placeOf(each));
        }
        return path.toString();
    }

    static Path placeOf(Class<?> type) {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException noPath) {
            throw new IllegalStateException(noPath);
        }
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String text;

        Source(String file, String text) {
            super(URI.create("string:///" + file), Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }

    /** Keeps what the compiler writes, and lists each package only once. */
    private static final class Classes extends ForwardingJavaFileManager<JavaFileManager> {
        private static final Map<List<Object>, Iterable<JavaFileObject>> LISTINGS = new ConcurrentHashMap<>();

        private final Map<String, ByteArrayOutputStream> written = new TreeMap<>();

        Classes(JavaFileManager files) {
            super(files);
        }

        @Override
        public Iterable<JavaFileObject> list(
                Location location, String name, Set<JavaFileObject.Kind> kinds, boolean recurse) throws IOException {
            List<Object> key = List.of(location.getName(), name, Set.copyOf(kinds), recurse);
            Iterable<JavaFileObject> files = LISTINGS.get(key);
            if (files == null) {
                files = super.list(location, name, kinds, recurse);
                LISTINGS.put(key, files);
            }
            return files;
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location, String className, JavaFileObject.Kind kind, @Nullable FileObject sibling) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            written.put(className, out);
            return new SimpleJavaFileObject(URI.create("memory:///" + className.replace('.', '/')), kind) {
                @Override
                public OutputStream openOutputStream() {
                    return out;
                }
            };
        }
    }

    // ---- loading --------------------------------------------------------------------------------------------

    static byte[] classFile(String name) throws ClassNotFoundException {
        byte[] bytes = CLASS_FILES.get(name);
        if (bytes == null) {
            try (InputStream in = MutantLibrary.class.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                bytes = in.readAllBytes();
                CLASS_FILES.put(name, bytes);
            } catch (IOException unreadable) {
                throw new ClassNotFoundException(name, unreadable);
            }
        }
        return bytes;
    }

    /** Loads {@code io.paxos} itself, tests included, and leaves the rest to the loader of this class. */
    static final class Loader extends ClassLoader {
        private final Map<String, byte[]> changed;

        Loader(Map<String, byte[]> changed) {
            super(MutantLibrary.class.getClassLoader());
            this.changed = changed;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                if (loaded != null) {
                    return loaded;
                }
                return name.startsWith("io.paxos.") ? findClass(name) : super.loadClass(name, resolve);
            }
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            byte[] bytes = changed.containsKey(name) ? changed.get(name) : classFile(name);
            return defineClass(name, bytes, 0, bytes.length);
        }
    }

    // ---- running --------------------------------------------------------------------------------------------

    /** Runs seeds in the changed library. */
    @SuppressWarnings("unchecked") // it is a SeedRunner, but of another library than ours
    LongFunction<String[]> seeds(RunKind runs) {
        var runner = (BiFunction<Long, String, String[]>) newInstance(SeedRunner.class.getName());
        return seed -> runner.apply(seed, runs.name());
    }

    /**
     * Runs one test without parameters, {@code Class#method}, in the changed library; returns how it failed, or null.
     */
    @Nullable
    Throwable failureOf(String test) {
        int hash = test.indexOf('#');
        Object instance = newInstance(test.substring(0, hash));
        try {
            Method method = instance.getClass().getDeclaredMethod(test.substring(hash + 1));
            method.setAccessible(true);
            prepare(instance);
            try {
                method.invoke(instance);
            } finally {
                if (instance instanceof AutoCloseable) {
                    Method close = instance.getClass().getMethod("close");
                    close.setAccessible(true);
                    close.invoke(instance);
                }
            }
            return null;
        } catch (InvocationTargetException failed) {
            return failed.getCause();
        } catch (ReflectiveOperationException missing) {
            throw new LinkageError("the ledger names a test that is not there: " + test, missing);
        }
    }

    /**
     * Gives a parameterized class its first value, fills {@code @TempDir} fields, and calls the {@code @BeforeEach}
     * methods.
     */
    private static void prepare(Object test) throws ReflectiveOperationException {
        for (Field field : AnnotationSupport.findAnnotatedFields(test.getClass(), Parameter.class)) {
            field.setAccessible(true);
            field.set(test, test.getClass().getAnnotation(ValueSource.class).ints()[0]);
        }
        for (Field field : AnnotationSupport.findAnnotatedFields(test.getClass(), TempDir.class)) {
            field.setAccessible(true);
            try {
                field.set(test, Files.createTempDirectory(Path.of("target"), "planted-bug"));
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
        for (Method setUp : AnnotationSupport.findAnnotatedMethods(
                test.getClass(), BeforeEach.class, HierarchyTraversalMode.TOP_DOWN)) {
            setUp.setAccessible(true);
            setUp.invoke(test);
        }
    }

    /** Makes an object of a class of the changed library, by its constructor without parameters. */
    Object newInstance(String type) {
        try {
            Constructor<?> constructor = loader.loadClass(type).getDeclaredConstructor();
            constructor.setAccessible(true);
            return constructor.newInstance();
        } catch (ReflectiveOperationException failed) {
            throw new LinkageError("cannot make a " + type + " in a changed library", failed);
        }
    }
}
