// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine.jvm;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads and replaces the names that a class file refers to (JVM specification, section 4.4). */
final class ConstantPool {

    private static final int UTF8 = 1;
    private static final int CLASS = 7;
    private static final int METHOD = 10;
    private static final int METHOD_HANDLE = 15;
    private static final int COUNT_OFFSET = 8;
    private static final int COUNT_MAX = 0xffff;
    private static final Pattern TYPE_IN_DESCRIPTOR = Pattern.compile("L([^;<.()]+)[;<]");

    /** A method or constructor, with the binary name of its class. */
    record MethodName(String owner, String name, String descriptor) implements Serializable {}

    private final byte[] classFile;
    private final int[] offsets;
    private final int endOffset;
    private final int[] tags;
    private final int[] firstIndexes;
    private final int[] secondIndexes;
    private final String[] texts;

    ConstantPool(byte[] classFile) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(classFile));
        in.skipNBytes(COUNT_OFFSET); // magic number and version
        int count = in.readUnsignedShort();
        this.classFile = classFile;
        offsets = new int[count];
        tags = new int[count];
        firstIndexes = new int[count];
        secondIndexes = new int[count];
        texts = new String[count];
        for (int i = 1; i < count; i++) {
            offsets[i] = classFile.length - in.available();
            tags[i] = in.readUnsignedByte();
            switch (tags[i]) {
                case UTF8 -> texts[i] = in.readUTF();
                case CLASS, 8, 16, 19, 20 -> firstIndexes[i] = in.readUnsignedShort();
                case METHOD_HANDLE -> {
                    in.skipNBytes(1); // reference kind
                    firstIndexes[i] = in.readUnsignedShort();
                }
                case 3, 4, 9, METHOD, 11, 12, 17, 18 -> { // a 32-bit number, or a pair of indexes
                    firstIndexes[i] = in.readUnsignedShort();
                    secondIndexes[i] = in.readUnsignedShort();
                }
                case 5, 6 -> { // a 64-bit number occupies two entries
                    in.skipNBytes(8);
                    i++;
                }
                default -> throw new IOException("a class file has a constant of the unknown kind " + tags[i]);
            }
        }
        endOffset = classFile.length - in.available();
    }

    static String fileOf(String className) {
        return className.replace('.', '/') + ".class";
    }

    static byte[] readClassFile(ClassLoader loader, String className) throws IOException {
        try (InputStream in = loader.getResourceAsStream(fileOf(className))) {
            if (in == null) {
                throw new IOException("the class file of " + className + " is not available");
            }
            return in.readAllBytes();
        }
    }

    /** Returns the targets of the method handles, which include all lambdas and method references of the class. */
    List<MethodName> methodHandles() {
        return IntStream.range(1, tags.length)
                .filter(i -> tags[i] == METHOD_HANDLE)
                .mapToObj(i -> methodName(firstIndexes[i]))
                .toList();
    }

    /**
     * Returns a class file that calls the static methods of the same names in another class.
     *
     * @param methods the methods to replace, such as {@code java.lang.System.nanoTime}
     * @return null if the class calls none of them, or if its pool has no space for the new owner
     */
    byte @Nullable [] redirectCalls(Set<String> methods, String newOwner) throws IOException {
        int nameIndex = tags.length;
        int classIndex = nameIndex + 1;
        ByteBuffer changed = ByteBuffer.wrap(classFile.clone());
        for (int i = 1; i < tags.length; i++) {
            MethodName method = tags[i] == METHOD ? methodName(i) : null;
            if (method != null && methods.contains(method.owner + "." + method.name)) {
                changed.putShort(offsets[i] + 1, (short) classIndex);
            }
        }
        if (classIndex >= COUNT_MAX || Arrays.equals(changed.array(), classFile)) {
            return null;
        }
        changed.putShort(COUNT_OFFSET, (short) (classIndex + 1));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.write(changed.array(), 0, endOffset);
        out.writeByte(UTF8);
        out.writeUTF(newOwner.replace('.', '/'));
        out.writeByte(CLASS);
        out.writeShort(nameIndex);
        out.write(classFile, endOffset, classFile.length - endOffset);
        return bytes.toByteArray();
    }

    private MethodName methodName(int member) {
        int nameAndType = secondIndexes[member];
        return new MethodName(
                className(firstIndexes[member]), texts[firstIndexes[nameAndType]], texts[secondIndexes[nameAndType]]);
    }

    /** Returns the names of all referenced classes. String constants can add names that belong to no class. */
    List<String> classNames() {
        List<String> names = new ArrayList<>();
        for (int i = 1; i < tags.length; i++) {
            if (tags[i] == CLASS) {
                names.add(className(i));
            } else if (tags[i] == UTF8) {
                TYPE_IN_DESCRIPTOR
                        .matcher(texts[i])
                        .results()
                        .forEach(type -> names.add(type.group(1).replace('/', '.')));
            }
        }
        return names;
    }

    private String className(int index) {
        return texts[firstIndexes[index]].replace('/', '.');
    }
}
