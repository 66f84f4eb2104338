package dev.odradek.compat.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.clients.programs.Produce;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.NumberedTopic;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/// One transactional producer that writes numbered records until it is stopped. It aborts some
/// transactions and writes their records again, so a lost or wrong marker shows as a gap or a
/// duplicate. Each transaction also commits its last record number as a group's offset.
///
/// Threads: one of its own.
public final class Transactor implements AutoCloseable {
    public static final int PARTITIONS = 3;

    private static final int RECORDS_PER_TRANSACTION = 12;
    private static final int ABORT_EVERY = 4;
    private static final long PAUSE_MS = 100;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final String bootstrap;
    private final String topic;
    private final KafkaProducer<byte[], byte[]> producer;
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
    private final SynchronousQueue<CountDownLatch> holds = new SynchronousQueue<>();
    private final Thread thread;
    private volatile int committed;
    private volatile boolean stopping;

    private Transactor(String bootstrap, String topic, Clients client) {
        this.bootstrap = bootstrap;
        this.topic = topic;
        this.producer =
                client.with("transactional.id", topic)
                        .with("transaction.timeout.ms", (int) TIMEOUT.toMillis())
                        .with("max.block.ms", TIMEOUT.toMillis())
                        .producer();
        this.thread = Thread.ofPlatform().daemon().name("transactor").start(this::run);
    }

    /// Creates the topic and starts to write.
    ///
    /// @param topic the name of the topic, the transactional ID and the group
    /// @param client the producer's addresses and credentials
    public static Transactor start(String bootstrap, String topic, Clients client) {
        new Topics(bootstrap).create(topic, PARTITIONS, Map.of());
        return startOnExisting(bootstrap, topic, client);
    }

    /// Like [#start], for an empty topic that has [#PARTITIONS] partitions.
    public static Transactor startOnExisting(String bootstrap, String topic, Clients client) {
        return new Transactor(bootstrap, topic, client);
    }

    /// Waits until a transaction that begins after this call is committed.
    public void awaitCommit() {
        int target = committed + 2 * RECORDS_PER_TRANSACTION;
        Await.within(TIMEOUT)
                .until(
                        "a committed transaction",
                        () -> {
                            checkAlive();
                            return committed >= target;
                        });
    }

    /// Runs the action while a transaction is open, and no markers of an earlier one are in flight.
    public void whileOpen(Runnable action) {
        var released = new CountDownLatch(1);
        try {
            boolean isHeld = holds.offer(released, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            checkAlive();
            assertThat(isHeld).as("a transaction began within %s", TIMEOUT).isTrue();
            action.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        } finally {
            released.countDown();
        }
    }

    /// Stops writing, and checks that exactly the committed records can be read, in order.
    ///
    /// @return number of committed transactions
    public int finish() throws InterruptedException {
        stopping = true;
        if (!thread.join(TIMEOUT)) {
            throw new AssertionError("the last transaction did not end within " + TIMEOUT);
        }
        checkAlive();
        new NumberedTopic(bootstrap, topic, PARTITIONS, committed).checkCommitted();
        assertThat(committedOffset())
                .as("the offset of the last committed transaction")
                .isEqualTo(committed);
        return committed / RECORDS_PER_TRANSACTION;
    }

    private void checkAlive() {
        RuntimeException fatal = failure.get();
        if (fatal != null) {
            throw new AssertionError("the transactional producer failed", fatal);
        }
    }

    private void run() {
        try {
            producer.initTransactions();
            int next = 0;
            for (int count = 1; !stopping; count++) {
                if (transact(next, count % ABORT_EVERY != 0)) {
                    next += RECORDS_PER_TRANSACTION;
                    committed = next;
                }
                Await.pauseMs(PAUSE_MS);
            }
        } catch (RuntimeException e) {
            failure.set(e);
        } catch (InterruptedException e) {
            failure.set(new IllegalStateException(e));
        }
    }

    @SuppressWarnings("removal") // Otherwise only a consumer can create group metadata.
    private ConsumerGroupMetadata groupWithoutMembers() {
        return new ConsumerGroupMetadata(topic);
    }

    private long committedOffset() {
        var partition = new TopicPartition(topic, 0);
        try (var consumer = Clients.of(bootstrap).with("group.id", topic).consumer()) {
            return Objects.requireNonNull(consumer.committed(Set.of(partition)).get(partition))
                    .offset();
        }
    }

    /// @return whether the transaction was committed
    private boolean transact(int first, boolean commit) throws InterruptedException {
        producer.beginTransaction();
        try {
            for (int number = first; number < first + RECORDS_PER_TRANSACTION; number++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        topic, number % PARTITIONS, null, Produce.value(number)));
            }
            var offset = new OffsetAndMetadata(first + RECORDS_PER_TRANSACTION);
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(topic, 0), offset), groupWithoutMembers());
            CountDownLatch hold = holds.poll();
            if (hold != null) {
                hold.await();
            }
            if (commit) {
                producer.commitTransaction();
                return true;
            }
            producer.flush();
        } catch (TimeoutException e) {
            // The outcome of the commit is unknown.
            throw e;
        } catch (KafkaException e) {
            // The error is abortable; if it is not, the abort throws as well.
            System.out.println("aborting a transaction after " + e);
        }
        producer.abortTransaction();
        return false;
    }

    @Override
    public void close() {
        stopping = true;
        producer.close(Duration.ZERO);
    }
}
