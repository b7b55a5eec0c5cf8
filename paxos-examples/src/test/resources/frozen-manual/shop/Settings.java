package shop;

import io.paxos.transport.netty.client.NettyClientEndpointBuilder;
import io.paxos.transport.netty.spring.PaxosCustomizer;
import org.springframework.stereotype.Component;

@Component
public class Settings implements PaxosCustomizer {
    @Override public void endpoint(NettyClientEndpointBuilder endpoint) { endpoint.logReads(true); }
}
