package shop;

import io.paxos.*;
import io.paxos.typed.TypedLog;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.*;

@RestController
public class StockController {
    private final TypedLog<Stock.Change, Stock.Reply, String, Long> stock;
    StockController(ReplicatedLog log) { stock = Stock.CODECS.on(log); }

    @PostMapping("/stock") Stock.Reply change(@RequestBody Stock.Change change) { return stock.submit(change).join(); }

    @GetMapping("/stock/{item}") long level(@PathVariable("item") String item) {
        return stock.query(ReadLevel.LINEARIZABLE, item).join().value();
    }

    // After 503, a client may retry. After 504, the command may have been applied.
    @ExceptionHandler ResponseEntity<String> failed(PaxosException e) {
        int status = e.mayHaveBeenApplied() ? 504 : e.isTransient() ? 503 : 400;
        return ResponseEntity.status(status).header("Content-Type", "text/plain").body(e.getMessage());
    }
}
