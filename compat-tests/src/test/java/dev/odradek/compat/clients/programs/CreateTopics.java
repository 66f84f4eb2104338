package dev.odradek.compat.clients.programs;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;

/// Creates topics sequentially over one connection, and returns the milliseconds that each took.
///
/// Takes `topics` (comma-separated names) and `partitions` in addition to the client's properties.
public final class CreateTopics implements Function<Properties, Map<String, String>> {
    @Override
    public Map<String, String> apply(Properties task) {
        String topics = task.getProperty("topics");
        int partitions = Integer.parseInt(task.getProperty("partitions"));
        Properties clientProperties = new Properties();
        clientProperties.putAll(task);
        clientProperties.remove("topics");
        clientProperties.remove("partitions");
        Map<String, String> tookMs = new HashMap<>();
        try (AdminClient admin = AdminClient.create(clientProperties)) {
            for (String topic : topics.split(",", -1)) {
                long start = System.nanoTime();
                admin.createTopics(
                                Collections.singletonList(
                                        new NewTopic(topic, partitions, (short) 1)))
                        .all()
                        .get();
                tookMs.put(topic, Long.toString((System.nanoTime() - start) / 1_000_000));
            }
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException("Failed to create topics: " + e, e);
        }
        return tookMs;
    }
}
