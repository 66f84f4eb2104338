package dev.odradek.compat.traffic;

import dev.odradek.compat.clients.programs.Produce;
import dev.odradek.compat.harness.NumberedTopic;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// One transactional producer that writes numbered records until it is stopped. It aborts some
/// transactions and writes their records again, so a lost or wrong marker shows as a gap or a
/// duplicate.
///
/// Threads: one of its own.
public final class Transactor implements AutoCloseable {
    private static final int PARTITIONS = 3;
    private static final int RECORDS_PER_TRANSACTION = 12;
    private static final int ABORT_EVERY = 4;
    private static final long PAUSE_MS = 100;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final String bootstrap;
    private final String topic;
    private final KafkaProducer<byte[], byte[]> producer;
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
    private final Thread thread;
    private volatile int committed;
    private volatile boolean stopping;

    private Transactor(String bootstrap, String topic) {
        this.bootstrap = bootstrap;
        this.topic = topic;
        var bytes = new ByteArraySerializer();
        this.producer =
                new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                bootstrap,
                                "transactional.id",
                                topic,
                                "transaction.timeout.ms",
                                (int) TIMEOUT.toMillis(),
                                "max.block.ms",
                                TIMEOUT.toMillis()),
                        bytes,
                        bytes);
        this.thread = Thread.ofPlatform().daemon().name("transactor").start(this::run);
    }

    /// Creates the topic and starts to write.
    public static Transactor start(String bootstrap, String topic) {
        new Topics(bootstrap).create(topic, PARTITIONS, Map.of());
        return new Transactor(bootstrap, topic);
    }

    /// Waits until a transaction that begins after this call is committed.
    public void awaitCommit() {
        int target = committed + 2 * RECORDS_PER_TRANSACTION;
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (committed < target) {
            checkAlive();
            if (System.nanoTime() > deadline) {
                throw new AssertionError("no transaction was committed within " + TIMEOUT);
            }
            Writers.pauseMs(5);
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
                Writers.pauseMs(PAUSE_MS);
            }
        } catch (RuntimeException e) {
            failure.set(e);
        }
    }

    /// @return whether the transaction was committed
    private boolean transact(int first, boolean commit) {
        producer.beginTransaction();
        try {
            for (int number = first; number < first + RECORDS_PER_TRANSACTION; number++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        topic, number % PARTITIONS, null, Produce.value(number)));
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
