package dev.odradek.testing;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Points Spring at the broker by setting two system properties: Spring Boot's bootstrap servers,
/// and the broker list that `@EmbeddedKafka` would set. Closing restores the previous values.
final class SpringProperties implements AutoCloseable {
    static final List<String> NAMES =
            List.of("spring.kafka.bootstrap-servers", "spring.embedded.kafka.brokers");

    private final String servers;
    private final Map<String, String> before = new HashMap<>();

    SpringProperties(String servers) {
        this.servers = servers;
        for (String name : NAMES) {
            String old = System.setProperty(name, servers);
            if (old != null) {
                before.put(name, old);
            }
        }
    }

    @Override
    public void close() {
        for (String name : NAMES) {
            // With concurrent tests, the test that started last owns the property, so restore it
            // only if it still has this test's value.
            if (servers.equals(System.getProperty(name))) {
                String old = before.get(name);
                if (old == null) {
                    System.clearProperty(name);
                } else {
                    System.setProperty(name, old);
                }
            }
        }
    }
}
