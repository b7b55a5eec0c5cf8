// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.transport.netty.internal.member.Fixtures.concat;

import io.paxos.transport.netty.internal.member.ControlCodec;
import io.paxos.transport.netty.internal.member.ControlFrame;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import javax.net.ssl.SSLContext;

/** A blocking loopback connection on which a test writes the bytes of the member protocol itself. */
public final class RawConnection implements AutoCloseable {
    private static final int READ_MILLIS_MAX = 20_000;

    final Socket socket;

    RawConnection(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(READ_MILLIS_MAX);
        socket.setTcpNoDelay(true);
    }

    /** Connects with TLS, or with plain TCP if {@code context} is null. */
    public static RawConnection to(int port, SSLContext context) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        return new RawConnection(
                context == null
                        ? new Socket(loopback, port)
                        : context.getSocketFactory().createSocket(loopback, port));
    }

    public static SSLContext contextOf(TlsFiles files) throws IOException {
        return TlsCredentials.load(files.asSource(), InstantSource.system()).context();
    }

    /** Sends the bytes and returns the answer, or null if the other end closed the connection without one. */
    public ControlFrame exchange(byte[] bytes) throws SocketTimeoutException {
        try {
            socket.getOutputStream().write(bytes);
            InputStream in = socket.getInputStream();
            byte[] header = in.readNBytes(ControlCodec.HEADER_BYTES);
            if (header.length == 0) {
                return null;
            }
            byte[] body = in.readNBytes(ControlCodec.lengthOf(ByteBuffer.wrap(header)) - header.length);
            return ControlCodec.decode(ByteBuffer.wrap(concat(header, body)));
        } catch (SocketTimeoutException stillOpen) {
            throw stillOpen;
        } catch (IOException closed) {
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
