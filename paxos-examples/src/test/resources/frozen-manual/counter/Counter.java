import io.paxos.PaxosNode;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.typed.*;
import java.nio.file.Path;
import java.time.Duration;

public class Counter {
    public static void main(String[] args) throws Exception {
        var numbers = Codecs.of(Codec.LONG, Codec.LONG); // Commands and results.
        PaxosNode node = PaxosNode.builder()
                .cluster("counter").node(args[0]).voters("n1", "n2", "n3")
                .directory(Path.of("data", args[0])).autoJoin(true)
                .transport(NettyTransport.builder()
                        .peers("n1=127.0.0.1:7201,n2=127.0.0.1:7202,n3=127.0.0.1:7203").build())
                .stateMachine(ValueMachine.of(numbers, 0L, Codec.LONG,
                        (total, amount) -> new Transition<>(total + amount, total + amount)))
                .start();
        node.awaitReady(Duration.ofMinutes(5)); // The first start needs all three nodes.
        System.out.println(numbers.on(node).submit(1L).join());
        System.exit(node.awaitEnd().failed() ? 1 : 0);
    }
}
