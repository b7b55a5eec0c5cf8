// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.resp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Decodes arrays of bulk strings and inline commands into {@link RespRequest}s.
 * <pre>
 *   START ── a line that does not begin with '*' ──▶ START, emits a request
 *   START ── '*' and a count ──▶ BULK_LENGTH
 *   BULK_LENGTH ── '$' and a length ──▶ BULK, or SKIP if the request exceeds a limit
 *   BULK or SKIP ── an argument ──▶ BULK_LENGTH; after the last one START, emits a request
 *   any state ── a protocol error ──▶ BROKEN, emits the error and drops all further bytes
 * </pre>
 *
 * <p>The decoder copies an argument only when it is complete, so an announced length allocates nothing. Lengths and
 * arguments end with CR LF. An inline command may also end with LF alone, as netcat sends it.
 *
 * <p>Each connection has its own decoder, which runs on its event loop.
 */
public final class RespDecoder extends ByteToMessageDecoder {

    private enum State {
        START,
        BULK_LENGTH,
        BULK,
        SKIP,
        BROKEN
    }

    /** Maximum length of a line that contains a count or a length, in bytes. */
    private static final int LENGTH_LINE_BYTES_MAX = 32;

    /** Maximum length of a command name that a refusal reports, in bytes. */
    private static final int NAME_BYTES_MAX = 32;

    /** A number with this many digits cannot overflow. */
    private static final int SHORT_DIGITS_MAX = 9;

    private static final int REUSED_ARGUMENTS_MAX = 16;

    private static final byte[] NO_NAME = {};

    private final Supplier<RespLimits> limits;
    private final BooleanSupplier mayDecode;

    private State state = State.START;

    /** How many bytes of the current line are known to contain no LF. The next search continues after them. */
    private int searchedBytes;

    private int argumentsMissing;
    private boolean nameIsNext;
    private byte[] name = NO_NAME;
    private int bulkLength;
    private int requestBytes;
    private List<byte[]> arguments = new ArrayList<>();

    /** The error for the current request, or an empty string. */
    private String refusal = "";

    /** Whether the input may contain complete requests, which had to wait. */
    private boolean paused;

    /** @param mayDecode is asked before each request; if it returns false, the decoder pauses until {@link #resume} */
    public RespDecoder(Supplier<RespLimits> limits, BooleanSupplier mayDecode) {
        this.limits = limits;
        this.mayDecode = mayDecode;
    }

    /** Returns whether received bytes wait for {@link #resume}. */
    public boolean isPaused() {
        return paused;
    }

    /** Decodes the bytes that had to wait, and may pause again. */
    public void resume(ChannelPipeline pipeline) {
        paused = false;
        ChannelHandlerContext ctx = pipeline.context(this);
        if (ctx == null) {
            return; // the connection is closed
        }
        try {
            channelRead(ctx, Unpooled.EMPTY_BUFFER); // not through the pipeline, whose TLS handler may be the caller
        } catch (Exception failed) {
            ctx.fireExceptionCaught(failed);
        }
        discardSomeReadBytes();
    }

    /** Returns the received bytes that are not decoded yet. */
    public ByteBuf input() {
        return internalBuffer();
    }

    /** Returns whether a request has begun, and is not complete. */
    public boolean isInRequest() {
        return state != State.START && state != State.BROKEN;
    }

    /** Estimates the memory of the complete arguments of the current request. */
    public long argumentBytes() {
        return arguments.isEmpty() ? 0 : requestBytes + (long) RespRequest.ARGUMENT_OVERHEAD_BYTES * arguments.size();
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        paused = !mayDecode.getAsBoolean();
        if (!paused) {
            decodeRequest(in, out);
        }
    }

    /** At the end of the input, the superclass releases the buffer. So the requests in it cannot wait. */
    @Override
    protected void decodeLast(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        paused = false;
        int count = -1;
        while (ctx.channel().isActive() && out.size() > count) {
            count = out.size();
            decodeRequest(in, out);
        }
    }

    /** Decodes until one request is complete, or the input ends. */
    private void decodeRequest(ByteBuf in, List<Object> out) {
        int count = out.size();
        boolean progressed = true;
        while (progressed && in.isReadable() && (out.size() == count || state == State.BROKEN)) {
            progressed = switch (state) {
                case START -> in.getByte(in.readerIndex()) == '*' ? readArrayLength(in, out) : readInline(in, out);
                case BULK_LENGTH -> readBulkLength(in, out);
                case BULK -> readBulk(in, out);
                case SKIP -> skipBulk(in, out);
                case BROKEN -> {
                    in.skipBytes(in.readableBytes());
                    yield false;
                }
            };
        }
    }

    private boolean readArrayLength(ByteBuf in, List<Object> out) {
        int end = findLineFeed(in, LENGTH_LINE_BYTES_MAX);
        if (end < 0) {
            return failIfLineTooLong(in, out, LENGTH_LINE_BYTES_MAX, "too big mbulk count string");
        }
        long count = readLength(in, end);
        if (count > RespLimits.ANNOUNCED_ARGUMENTS_MAX || count == Long.MIN_VALUE) {
            return failProtocol(out, "invalid multibulk length");
        }
        if (count <= 0) {
            return true; // Redis ignores such requests too
        }
        argumentsMissing = (int) count;
        requestBytes = 0;
        nameIsNext = true;
        name = NO_NAME;
        if (argumentsMissing > limits.get().argumentsMax()) {
            refuse("ERR too many arguments: " + count + ", the limit is "
                    + limits.get().argumentsMax());
        }
        state = State.BULK_LENGTH;
        return true;
    }

    private boolean readBulkLength(ByteBuf in, List<Object> out) {
        byte type = in.getByte(in.readerIndex());
        if (type != '$') {
            return failProtocol(out, "expected '$', got '" + printable(type) + "'");
        }
        int end = findLineFeed(in, LENGTH_LINE_BYTES_MAX);
        if (end < 0) {
            return failIfLineTooLong(in, out, LENGTH_LINE_BYTES_MAX, "too big bulk count string");
        }
        long length = readLength(in, end);
        if (length < 0 || length > RespLimits.ANNOUNCED_BYTES_MAX) {
            return failProtocol(out, "invalid bulk length");
        }
        bulkLength = (int) length;
        if (bulkLength > limits.get().argumentBytesMax()) {
            refuse("ERR value is too large: " + length + " bytes, the limit is "
                    + limits.get().argumentBytesMax());
        } else if (bulkLength > limits.get().requestBytesMax() - requestBytes) {
            refuse("ERR command is too large: its arguments exceed "
                    + limits.get().requestBytesMax() + " bytes together");
        }
        boolean isName = nameIsNext && bulkLength <= NAME_BYTES_MAX;
        state = refusal.isEmpty() || isName ? State.BULK : State.SKIP;
        return true;
    }

    private boolean readBulk(ByteBuf in, List<Object> out) {
        if (in.readableBytes() < bulkLength + 2) {
            return false;
        }
        byte[] argument = new byte[bulkLength];
        in.readBytes(argument);
        requestBytes += bulkLength;
        arguments.add(argument);
        if (nameIsNext && bulkLength <= NAME_BYTES_MAX) {
            name = argument;
        }
        return endBulk(in, out);
    }

    private boolean skipBulk(ByteBuf in, List<Object> out) {
        int dropped = Math.min(bulkLength, in.readableBytes());
        in.skipBytes(dropped);
        bulkLength -= dropped;
        return bulkLength == 0 && in.readableBytes() >= 2 && endBulk(in, out);
    }

    private boolean endBulk(ByteBuf in, List<Object> out) {
        if (in.readByte() != '\r' || in.readByte() != '\n') {
            return failProtocol(out, "expected CRLF after a bulk string");
        }
        nameIsNext = false;
        argumentsMissing--;
        if (argumentsMissing > 0) {
            state = State.BULK_LENGTH;
            return true;
        }
        out.add(refusal.isEmpty() ? new RespRequest.Call(arguments) : refusedRequest(refusal, name));
        dropArguments();
        refusal = "";
        state = State.START;
        return true;
    }

    private boolean readInline(ByteBuf in, List<Object> out) {
        int end = findLineFeed(in, limits.get().inlineBytesMax());
        if (end < 0) {
            return failIfLineTooLong(in, out, limits.get().inlineBytesMax(), "too big inline request");
        }
        int length = end - in.readerIndex();
        boolean carriageReturn = length > 0 && in.getByte(end - 1) == '\r';
        byte[] line = new byte[carriageReturn ? length - 1 : length];
        in.readBytes(line);
        in.readerIndex(end + 1);
        searchedBytes = 0;
        if (InlineCommand.isHttpRequest(line)) {
            return failProtocol(out, "this is not an HTTP server");
        }
        List<byte[]> words;
        try {
            words = InlineCommand.split(line);
        } catch (ParseException e) {
            return failProtocol(out, "unbalanced quotes in request");
        }
        if (words.size() > limits.get().argumentsMax()) {
            out.add(refusedRequest(
                    "ERR too many arguments: " + words.size() + ", the limit is "
                            + limits.get().argumentsMax(),
                    words.get(0)));
        } else if (!words.isEmpty()) {
            out.add(new RespRequest.Call(words));
        }
        return true;
    }

    /** Returns the index of the line's LF, or -1 if the first {@code max + 2} readable bytes contain none. */
    private int findLineFeed(ByteBuf in, int max) {
        int start = in.readerIndex();
        int length = Math.min(in.readableBytes(), max + 2);
        int end = in.indexOf(start + Math.min(searchedBytes, length), start + length, (byte) '\n');
        searchedBytes = end < 0 ? length : 0;
        return end;
    }

    private boolean failIfLineTooLong(ByteBuf in, List<Object> out, int max, String problem) {
        return in.readableBytes() >= max + 2 && failProtocol(out, problem);
    }

    /** Reads a type byte, a decimal number, CR and LF. Returns {@code Long.MIN_VALUE} if the line is malformed. */
    private static long readLength(ByteBuf in, int end) {
        int start = in.readerIndex() + 1;
        in.readerIndex(end + 1);
        int digits = end - 1 - start;
        if (digits < 1 || in.getByte(end - 1) != '\r') {
            return Long.MIN_VALUE;
        }
        long length = digits <= SHORT_DIGITS_MAX ? parseShortPositive(in, start, digits) : 0;
        return length > 0
                ? length
                : Decimal.parse(in.toString(start, digits, StandardCharsets.ISO_8859_1))
                        .orElse(Long.MIN_VALUE);
    }

    /** Parses the usual length without creating a string. Returns 0 for any other text. */
    private static long parseShortPositive(ByteBuf in, int start, int digits) {
        long number = 0;
        for (int i = start; i < start + digits; i++) {
            int digit = in.getByte(i) - '0';
            number = 10 * number + digit;
            if (digit < 0 || digit > 9 || number == 0) {
                return 0;
            }
        }
        return number;
    }

    /** Refuses the current request and drops its arguments. If it exceeds several limits, the reply names the first. */
    private void refuse(String reason) {
        if (refusal.isEmpty()) {
            refusal = reason;
            dropArguments();
        }
    }

    /** The next request uses the list again, unless it has grown large. */
    private void dropArguments() {
        arguments = arguments.size() > REUSED_ARGUMENTS_MAX ? new ArrayList<>() : arguments;
        arguments.clear();
    }

    private static RespRequest refusedRequest(String error, byte[] command) {
        return new RespRequest.Refused(error, new String(command, StandardCharsets.ISO_8859_1));
    }

    private boolean failProtocol(List<Object> out, String problem) {
        state = State.BROKEN;
        dropArguments();
        out.add(new RespRequest.Broken("ERR Protocol error: " + problem));
        return true;
    }

    private static String printable(byte b) {
        return b > ' ' && b < 127 ? String.valueOf((char) b) : String.format(Locale.ROOT, "\\x%02x", b);
    }
}
