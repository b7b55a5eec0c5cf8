// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the names that a class file refers to (JVM specification, section 4.4). */
final class ConstantPool {

    private static final int UTF8 = 1;
    private static final int CLASS = 7;
    private static final int METHOD_HANDLE = 15;
    private static final Pattern TYPE_IN_DESCRIPTOR = Pattern.compile("L([^;<.()]+)[;<]");

    /** A method or constructor, with the binary name of its class. */
    record MethodName(String owner, String name, String descriptor) implements Serializable {}

    private final int[] tags;
    private final int[] firstIndexes;
    private final int[] secondIndexes;
    private final String[] texts;

    ConstantPool(byte[] classFile) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(classFile));
        in.skipNBytes(8); // magic number and version
        int count = in.readUnsignedShort();
        tags = new int[count];
        firstIndexes = new int[count];
        secondIndexes = new int[count];
        texts = new String[count];
        for (int i = 1; i < count; i++) {
            tags[i] = in.readUnsignedByte();
            switch (tags[i]) {
                case UTF8 -> texts[i] = in.readUTF();
                case CLASS, 8, 16, 19, 20 -> firstIndexes[i] = in.readUnsignedShort();
                case METHOD_HANDLE -> {
                    in.skipNBytes(1); // reference kind
                    firstIndexes[i] = in.readUnsignedShort();
                }
                case 3, 4, 9, 10, 11, 12, 17, 18 -> { // a 32-bit number, or a pair of indexes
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
        List<MethodName> methods = new ArrayList<>();
        for (int i = 1; i < tags.length; i++) {
            if (tags[i] == METHOD_HANDLE) {
                int member = firstIndexes[i];
                int nameAndType = secondIndexes[member];
                methods.add(new MethodName(
                        className(firstIndexes[member]),
                        texts[firstIndexes[nameAndType]],
                        texts[secondIndexes[nameAndType]]));
            }
        }
        return methods;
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
