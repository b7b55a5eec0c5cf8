// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import com.alipay.remoting.CustomSerializerManager;
import com.alipay.remoting.DefaultCustomSerializer;
import com.alipay.remoting.InvokeContext;
import com.alipay.remoting.rpc.RequestCommand;
import com.alipay.remoting.rpc.ResponseCommand;
import com.alipay.remoting.rpc.protocol.RpcRequestCommand;
import com.alipay.remoting.rpc.protocol.RpcResponseCommand;
import io.paxos.examples.groupbench.MeasuredSystem.WriteResult;
import java.io.Serializable;
import java.nio.ByteBuffer;

/** Sends requests and replies as raw bytes, which spares Bolt its object serialization. */
final class JraftCodec extends DefaultCustomSerializer {
    private static final WriteResult[] RESULTS = WriteResult.values();

    record JraftRequest(int group, ByteBuffer command) implements Serializable {}

    record JraftReply(WriteResult result, long count) implements Serializable {}

    static void register() {
        CustomSerializerManager.registerCustomSerializer(JraftRequest.class.getName(), new JraftCodec());
        CustomSerializerManager.registerCustomSerializer(JraftReply.class.getName(), new JraftCodec());
    }

    @Override
    public <T extends RequestCommand> boolean serializeContent(T message, InvokeContext context) {
        JraftRequest request = (JraftRequest) ((RpcRequestCommand) message).getRequestObject();
        ByteBuffer bytes = ByteBuffer.allocate(request.command().remaining() + Integer.BYTES);
        message.setContent(bytes.put(request.command()).putInt(request.group()).array());
        return true;
    }

    @Override
    public <T extends RequestCommand> boolean deserializeContent(T message) {
        ByteBuffer bytes = ByteBuffer.wrap(message.getContent());
        int end = bytes.limit() - Integer.BYTES;
        ((RpcRequestCommand) message).setRequestObject(new JraftRequest(bytes.getInt(end), bytes.slice(0, end)));
        return true;
    }

    @Override
    public <T extends ResponseCommand> boolean serializeContent(T message) {
        JraftReply reply = (JraftReply) ((RpcResponseCommand) message).getResponseObject();
        message.setContent(ByteBuffer.allocate(1 + Long.BYTES)
                .put((byte) reply.result().ordinal())
                .putLong(reply.count())
                .array());
        return true;
    }

    @Override
    public <T extends ResponseCommand> boolean deserializeContent(T message, InvokeContext context) {
        ByteBuffer bytes = ByteBuffer.wrap(message.getContent());
        ((RpcResponseCommand) message).setResponseObject(new JraftReply(RESULTS[bytes.get()], bytes.getLong()));
        return true;
    }
}
