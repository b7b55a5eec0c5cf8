package shop;

import static org.mockito.Mockito.*;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.content;

import io.paxos.ReplicatedLog;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.web.servlet.MockMvc;

@WebMvcTest
public class WebTest {
    @Autowired MockMvc web;
    @MockitoBean ReplicatedLog log;

    @Test public void theReplyIsJson() throws Exception {
        byte[] reply = Stock.CODECS.results().encode(new Stock.Reply(true, 5));
        when(log.submit(any())).thenReturn(CompletableFuture.completedFuture(reply));
        web.perform(post("/stock").contentType("application/json").content("{\"item\":\"tea\",\"count\":5}"))
                .andExpect(content().string("{\"done\":true,\"level\":5}"));
    }
}
