package dev.odradek.compat.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.testing.Topic;
import dev.odradek.testing.WithOdradek;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;

/// A typical user's test, which names no address or port. Spring caches the application context for
/// other test classes with the same configuration, so they share the broker.
@WithOdradek(shared = true, topics = @Topic(name = Orders.TOPIC, partitions = 3))
@SpringBootTest(properties = "spring.kafka.consumer.auto-offset-reset=earliest")
class OrdersIT {
    private final Orders orders;
    private final KafkaTemplate<String, String> template;

    OrdersIT(@Autowired Orders orders, @Autowired KafkaTemplate<String, String> template) {
        this.orders = orders;
        this.template = template;
    }

    @Test
    void listenerReceivesSentRecord() throws Exception {
        template.send(Orders.TOPIC, "a spool").get(60, TimeUnit.SECONDS);

        assertThat(orders.received.poll(60, TimeUnit.SECONDS)).isEqualTo("a spool");
    }
}
