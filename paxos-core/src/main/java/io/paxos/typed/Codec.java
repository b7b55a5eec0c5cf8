// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.base.IgnoredFieldException;
import io.paxos.internal.json.IgnoredFields;
import io.paxos.internal.json.JsonCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Converts values to bytes and back. For records, use {@link #json}. Any other serialization library fits without an
 * adapter:
 * <pre>{@code
 * Codec<Order> orders = Codec.json(Order.class);
 * Codec<Invoice> invoices = Codec.of(Invoice::toByteArray, Invoice::parseFrom);
 * }</pre>
 *
 * <p>For a large state, prefer {@link #ofStreams}, whose snapshots need less heap.
 *
 * <p>A codec must be thread-safe. Equal results must have equal bytes in every JVM, because the nodes compare them. So
 * your own codec needs sorted maps and sets, and not {@code Map.of}. A decoder must limit the depth of nesting, as
 * Jackson and Protobuf do. Null is neither a value nor an encoding.
 *
 * @param <T> the type of the values
 */
public final class Codec<T> {

    /**
     * Text as UTF-8. Refuses malformed bytes and unpaired surrogates, such as half of an emoji. A command in another
     * format can contain such a surrogate:
     * <ul>
     *   <li>In a result or an answer, it becomes U+FFFD.
     *   <li>In an event, a message, a table or the value of a key, it ends the command. The base classes undo the
     *       command, and refuse it as invalid. {@code SqliteStateMachine} reports an error of the data. With any other
     *       machine, a replay undoes the command, as after
     *       {@linkplain io.paxos.model.Entry#emit too many events}.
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

    /**
     * The encoding direction of a codec that streams.
     *
     * @param <T> the type of the values
     */
    @FunctionalInterface
    public interface StreamEncoder<T> {

        /** Writes all bytes of the value, or throws any exception to refuse it. It may close the stream. */
        void write(OutputStream out, T value) throws Exception;
    }

    private record Streams<T>(StreamEncoder<? super T> encoder, Conversion<InputStream, ? extends T> decoder) {}

    private final @Nullable Streams<T> streams;
    private final Conversion<? super T, byte[]> encoder;
    private final Conversion<byte[], ? extends T> decoder;

    /** Null unless {@link #json} has created this codec, or the one from which it is derived. */
    private final @Nullable JsonCodec<T> json;

    private final Codec<T> replies;

    private Codec(
            Conversion<? super T, byte[]> encoder,
            Conversion<byte[], ? extends T> decoder,
            @Nullable Streams<T> streams,
            @Nullable JsonCodec<T> json,
            @Nullable Codec<T> replies) {
        this.json = json;
        this.replies = replies == null ? this : replies;
        this.streams = streams;
        this.encoder = Objects.requireNonNull(encoder, "encoder");
        this.decoder = Objects.requireNonNull(decoder, "decoder");
    }

    /** Creates a codec from two functions, which may throw. The encoder must not keep the array that it returns. */
    public static <T> Codec<T> of(Conversion<? super T, byte[]> encoder, Conversion<byte[], ? extends T> decoder) {
        return new Codec<>(encoder, decoder, null, null, null);
    }

    /**
     * Returns the library's JSON codec for a class. It needs Jackson 3 or Jackson 2, and gives the same bytes with
     * both. Keep it in a constant.
     *
     * <p><b>A value is read back equal, or {@link #encode} refuses it and names the field.</b> Annotations that name a
     * field count, and those that hide or format one do not. A sealed interface needs no annotation.
     *
     * <p>{@link #decode} converts no value. It gives a missing field null, 0 or false, and refuses an unknown field
     * unless that is null. For results and answers, {@link Codecs} skips unknown fields, so that old clients keep
     * working.
     *
     * @throws IllegalStateException if the application has neither Jackson 3 nor Jackson 2
     */
    public static <T> Codec<T> json(Class<T> type) {
        var json = new JsonCodec<>(type);
        Codec<T> replies = new Codec<>(json::encode, json::decode, null, json, null);
        return new Codec<>(json::encode, json::decodeWhole, null, json, replies);
    }

    /** Throws if this is the library's JSON codec, and refuses the value. */
    void requireLossless(T value) {
        if (json != null) {
            var _ = encode(value);
        }
    }

    /** Returns whether this is the library's JSON codec, for a type that can hold values of any class. */
    boolean isOpenJson() {
        return json != null && json.isOpen();
    }

    /** Returns a codec that skips unknown fields, if this is the library's JSON codec. */
    Codec<T> forReplies() {
        return replies;
    }

    /**
     * Creates a codec from two functions on streams, which may throw. It works wherever {@link #of} does.
     * <pre>{@code
     * Codec<Shop> shops = Codec.ofStreams(json::writeValue, in -> json.readValue(in, Shop.class));
     * }</pre>
     *
     * <p>A {@link ValueMachine} with such a codec for its state needs a heap of three times that state, instead of
     * four. If the bytes stay the same, you can replace one kind of codec with the other at any time.
     *
     * @param decoder gets a stream that ends with the value. It may close that stream, or leave bytes unread
     */
    public static <T> Codec<T> ofStreams(
            StreamEncoder<? super T> encoder, Conversion<InputStream, ? extends T> decoder) {
        Objects.requireNonNull(encoder, "encoder");
        Objects.requireNonNull(decoder, "decoder");
        return new Codec<T>(
                value -> {
                    var bytes = new ByteArrayOutputStream();
                    encoder.write(bytes, value);
                    return bytes.toByteArray();
                },
                bytes -> decoder.convert(new ByteArrayInputStream(bytes)),
                new Streams<>(encoder, decoder),
                null,
                null);
    }

    boolean isStreaming() {
        return streams != null;
    }

    /** Like {@link #encode}, for a codec that streams. */
    void write(T value, OutputStream out) {
        try {
            Objects.requireNonNull(streams).encoder.write(out, value);
        } catch (Exception refused) {
            throw cannotEncode(value, refused);
        }
    }

    /** Like {@link #decode}, for a codec that streams. The length is only for the message of a refusal. */
    T read(InputStream in, long length) {
        return decode(Objects.requireNonNull(streams).decoder, in, length);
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
            throw cannotEncode(value, refused);
        }
    }

    private IllegalArgumentException cannotEncode(T value, Exception refused) {
        return new IllegalArgumentException(
                "cannot encode a " + value.getClass().getName() + ": " + describe(refused), refused);
    }

    /**
     * Returns the value that the bytes represent.
     *
     * @throws IllegalArgumentException if the decoder refuses the bytes, or returns null
     */
    public T decode(byte[] bytes) {
        return decode(decoder, bytes, bytes.length);
    }

    /**
     * Like {@link #decode}, but also refuses JSON with a field that this codec would ignore. For a codec of the
     * application, that can cost an encoding and further decodings.
     *
     * @throws IllegalArgumentException with an {@link IgnoredFieldException} as its cause
     */
    T decodeWhole(byte[] bytes) {
        return json != null ? decode(json::decodeFromCaller, bytes, bytes.length) : decodeChecked(bytes);
    }

    private T decodeChecked(byte[] bytes) {
        try {
            return IgnoredFields.decodeWhole(bytes, this::decode, this::encode);
        } catch (IgnoredFieldException ignored) {
            throw cannotDecode(bytes.length, ignored);
        }
    }

    private static IllegalArgumentException cannotDecode(long length, Throwable refused) {
        return new IllegalArgumentException("cannot decode " + length + " bytes: " + describe(refused), refused);
    }

    private <F> T decode(Conversion<F, ? extends T> conversion, F input, long length) {
        try {
            return Objects.requireNonNull(conversion.convert(input), "the decoder returned null");
        } catch (Exception | StackOverflowError refused) { // Deeply nested input overflows a recursive decoder.
            throw cannotDecode(length, refused);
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
