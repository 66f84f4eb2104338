package dev.odradek.compat.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.Nullable;

/// A stock admin client that periodically creates a topic and changes the config of another. It
/// keeps running through cluster faults, and records every acknowledged change.
///
/// Threads: runs on its own thread; the recorded changes are guarded by this object's lock.
public final class Changes implements AutoCloseable {
    private static final String SETTING = "retention.ms";
    private static final short REPLICAS = 2;
    private static final int RETENTION_MS = 3_600_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Admin admin;
    private final long everyMs;
    private final Map<String, String> settings = new HashMap<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final Thread thread;
    private volatile boolean stopping;

    /// An admin request.
    private interface Change {
        KafkaFuture<Void> send();
    }

    private Changes(String bootstrap, Duration every) {
        this.admin = Clients.of(bootstrap).admin();
        this.everyMs = every.toMillis();
        this.thread = Thread.ofPlatform().daemon().name("changes").start(this::run);
    }

    /// Starts making changes at the given interval.
    public static Changes start(String bootstrap, Duration every) {
        return new Changes(bootstrap, every);
    }

    /// Stops making changes, and checks that every acknowledged change is present.
    ///
    /// @return the number of topics created
    public int finish() {
        stopping = true;
        try {
            if (!thread.join(TIMEOUT)) {
                throw new AssertionError("a change did not complete");
            }
            Throwable failed = failure.get();
            if (failed != null) {
                throw new AssertionError("a change was rejected", failed);
            }
            assertThat(found()).as("topics and their %s", SETTING).isEqualTo(settings());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        } catch (ExecutionException e) {
            throw new AssertionError(e);
        }
        return settings().size();
    }

    private synchronized Map<String, String> settings() {
        return Map.copyOf(settings);
    }

    private Map<String, String> found() throws InterruptedException, ExecutionException {
        List<ConfigResource> requested =
                admin.listTopics().names().get().stream()
                        .filter(name -> name.startsWith("made-"))
                        .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                        .toList();
        return admin.describeConfigs(requested).all().get().entrySet().stream()
                .collect(
                        Collectors.toMap(
                                one -> one.getKey().name(),
                                one -> one.getValue().get(SETTING).value()));
    }

    private void run() {
        List<String> created = new ArrayList<>();
        try {
            while (!stopping) {
                String topic = "made-" + created.size();
                String first = Integer.toString(RETENTION_MS);
                var requested =
                        // A broker gets no new replicas while it is shutting down.
                        new NewTopic(topic, Optional.of(1), Optional.of(REPLICAS))
                                .configs(Map.of(SETTING, first));
                retryUntilDone(() -> admin.createTopics(List.of(requested)).all());
                created.add(topic);
                done(topic, first);
                String other = created.get(created.size() / 2);
                String next = Integer.toString(RETENTION_MS + created.size());
                retryUntilDone(() -> admin.incrementalAlterConfigs(setting(other, next)).all());
                done(other, next);
                Await.pauseMs(everyMs);
            }
        } catch (ExecutionException | RuntimeException | AssertionError e) {
            failure.set(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Map<ConfigResource, Collection<AlterConfigOp>> setting(
            String topic, String value) {
        return Map.of(
                new ConfigResource(ConfigResource.Type.TOPIC, topic),
                List.of(
                        new AlterConfigOp(
                                new ConfigEntry(SETTING, value), AlterConfigOp.OpType.SET)));
    }

    private synchronized void done(String topic, String value) {
        settings.put(topic, value);
    }

    /// Retries the request while its outcome is unknown.
    private static void retryUntilDone(Change change)
            throws InterruptedException, ExecutionException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                change.send().get();
                return;
            } catch (ExecutionException e) {
                if (e.getCause() instanceof TopicExistsException) {
                    return; // created by an earlier attempt
                }
                if (!(e.getCause() instanceof RetriableException) || System.nanoTime() > deadline) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void close() {
        stopping = true;
        thread.interrupt();
        admin.close(Duration.ZERO);
    }
}
