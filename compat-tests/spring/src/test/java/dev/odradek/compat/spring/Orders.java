package dev.odradek.compat.spring;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;

/// An application that listens to a topic. Spring Boot supplies the bootstrap servers.
@SpringBootApplication
public class Orders {
    static final String TOPIC = "orders";

    final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    @KafkaListener(topics = TOPIC, groupId = "shop")
    void onOrder(String order) {
        received.add(order);
    }
}
