// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import static io.paxos.internal.base.Checks.checkIo;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/**
 * Converts values to bytes and back. Any serialization library fits without an adapter:
 * <pre>{@code
 * Codec<Order> orders = Codec.of(json::writeValueAsBytes, bytes -> json.readValue(bytes, Order.class));
 * }</pre>
 *
 * <p>A codec must be thread-safe. Equal results must have equal bytes in every JVM, because the nodes compare them. So
 * use sorted maps and sets, and not {@code Map.of}. A decoder must limit the depth of nesting, as Jackson and
 * Protobuf do. Null is neither a value nor an encoding.
 *
 * @param <T> the type of the values
 */
public final class Codec<T> {

    /**
     * Text as UTF-8. Refuses malformed bytes and unpaired surrogates, such as half of an emoji. A command in another
     * format can contain such a surrogate, but it never stops a node:
     * <ul>
     *   <li>In a result or an answer, it becomes U+FFFD.
     *   <li>In an event, a message, a table or the value of a key, it ends the command. The base classes undo the
     *       command, and refuse it as invalid. {@code SqliteStateMachine} reports an error of the data. Any other
     *       machine keeps the earlier changes, as after {@linkplain io.paxos.model.Entry#emit too many events}.
     *   <li>The snapshot of a {@link ValueMachine} keeps it.
     * </ul>
     */
    public static final Codec<String> STRING = of(Utf8Text::encode, Utf8Text::decode);

    /** A number as eight big-endian bytes. */
    public static final Codec<Long> LONG =
            of(value -> ByteBuffer.allocate(Long.BYTES).putLong(value).array(), Codec::decodeLong);

    /** Unchanged bytes. */
    public static final Codec<byte[]> BYTES = of(byte[]::clone, byte[]::clone);

    /**
     * One direction of a codec.
     *
     * @param <F> the input
     * @param <T> the output
     */
    @FunctionalInterface
    public interface Conversion<F, T> {

        /** Converts the input, or throws any exception to refuse it. */
        T convert(F input) throws Exception;
    }

    private final Conversion<? super T, byte[]> encoder;
    private final Conversion<byte[], ? extends T> decoder;

    private Codec(Conversion<? super T, byte[]> encoder, Conversion<byte[], ? extends T> decoder) {
        this.encoder = Objects.requireNonNull(encoder, "encoder");
        this.decoder = Objects.requireNonNull(decoder, "decoder");
    }

    /** Creates a codec from two functions, which may throw. The encoder must not keep the array that it returns. */
    public static <T> Codec<T> of(Conversion<? super T, byte[]> encoder, Conversion<byte[], ? extends T> decoder) {
        return new Codec<>(encoder, decoder);
    }

    /**
     * Returns the bytes of a value.
     *
     * @throws IllegalArgumentException if the value is null, or the encoder refuses it
     */
    public byte[] encode(T value) {
        if (value == null) {
            throw new IllegalArgumentException("cannot encode null");
        }
        try {
            return Objects.requireNonNull(encoder.convert(value), "the encoder returned null");
        } catch (Exception refused) {
            throw new IllegalArgumentException(
                    "cannot encode a " + value.getClass().getName() + ": " + describe(refused), refused);
        }
    }

    /**
     * Returns the value that the bytes represent.
     *
     * @throws IllegalArgumentException if the decoder refuses the bytes, or returns null
     */
    public T decode(byte[] bytes) {
        try {
            return Objects.requireNonNull(decoder.convert(bytes), "the decoder returned null");
        } catch (Exception | StackOverflowError refused) { // Deeply nested input overflows a recursive decoder.
            throw new IllegalArgumentException(
                    "cannot decode " + bytes.length + " bytes: " + describe(refused), refused);
        }
    }

    /** Decodes each element, for example of {@code entry.events()}. Throws like {@link #decode}. */
    public List<T> decodeAll(List<byte[]> encoded) {
        return encoded.stream().map(this::decode).toList();
    }

    /** Omits the exception's package, because a remote client receives only the start of the text. */
    private static String describe(Throwable refused) {
        return Objects.requireNonNullElse(
                refused.getMessage(), refused.getClass().getSimpleName());
    }

    private static long decodeLong(byte[] bytes) throws IOException {
        checkIo(bytes.length == Long.BYTES, "a long has 8 bytes");
        return ByteBuffer.wrap(bytes).getLong();
    }
}
