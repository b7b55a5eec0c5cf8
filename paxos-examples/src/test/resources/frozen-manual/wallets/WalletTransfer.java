import io.paxos.transport.netty.client.PaxosClient;

public final class WalletTransfer {
    public static void main(String[] args) throws Exception {
        try (var client = PaxosClient.builder().addresses(WalletClient.SERVERS).connect()) {
            long cents = Long.parseLong(args[2]);
            System.out.println(Movement.CODECS.on(client, Movement::account).transaction()
                    .add(new Movement(args[0], -cents)).add(new Movement(args[1], cents)).commit().join());
        }
    }
}
