package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.transport.netty.spring.TemporaryNode;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest @TemporaryNode
public class ShopTest {
    @Autowired StockController controller;

    @Test public void aChangeIsVisible() {
        controller.change(new Stock.Change("tea", 5));
        assertEquals(5, controller.level("tea"));
    }
}
