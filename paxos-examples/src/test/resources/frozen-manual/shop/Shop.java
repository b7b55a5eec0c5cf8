package shop;

import io.paxos.StateMachine;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class Shop {
    public static void main(String[] args) { SpringApplication.run(Shop.class, args); }

    @Bean StateMachine stock() { return Stock.machine(); }
}
