package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.BlockingClient;
import dev.odradek.benchmarks.load.StateRequests;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.LiveHeap;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.InitProducerIdRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Set;

/// Measures the broker's heap usage per idle producer.
///
/// @param producers the number of transactional IDs, and also of idempotent producers that have
///   written one record each
public record IdleProducers(String name, int producers) implements Workload {
    private static final int PRODUCERS_MIN = 1000;
    private static final int TRANSACTION_TIMEOUT_MS = 60_000;
    private static final Duration BACK_OFF = Duration.ofMillis(20);

    /// Retriable errors, such as those from a coordinator that has not loaded its log yet.
    private static final Set<Short> RETRIABLE_ERRORS =
            Set.of(
                    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code(),
                    ErrorCode.COORDINATOR_NOT_AVAILABLE.code(),
                    ErrorCode.NOT_COORDINATOR.code(),
                    ErrorCode.CONCURRENT_TRANSACTIONS.code());

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        int count = Math.toIntExact(broker.pace().scaled(producers, PRODUCERS_MIN));
        Topic topic = broker.create(name, 1);
        try (var client = new BlockingClient(broker.node().port())) {
            // The first producers make the broker create the state that all producers share.
            Transactions.producer(broker, name).close();
            write(client, topic, 0, 1);
            long before = liveBytes(broker);
            initTransactionalIds(client, count);
            long withIds = liveBytes(broker);
            write(client, topic, 1, count);
            long withAll = liveBytes(broker);
            broker.checkRecords(topic, count + 1);
            recordHeapPerProducer(broker, "transactional id", withIds - before, count);
            recordHeapPerProducer(broker, "idempotent producer", withAll - withIds, count);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        broker.delete(topic);
    }

    private void recordHeapPerProducer(MeasuredBroker broker, String what, long bytes, int count) {
        broker.recordFigure(
                name,
                what.replace(' ', '-'),
                "heap per " + what,
                FigureUnit.BYTES,
                (double) bytes / count);
    }

    private static long liveBytes(MeasuredBroker broker) {
        return LiveHeap.bytes(broker.node().directory(), broker.process().pid());
    }

    private void initTransactionalIds(BlockingClient client, int count)
            throws IOException, MeasurementRejectedException {
        for (int id = 0; id < count; id++) {
            var request =
                    new InitProducerIdRequest()
                            .transactionalId(name + "-" + id)
                            .transactionTimeoutMs(TRANSACTION_TIMEOUT_MS);
            short error = client.call(Apis.INIT_PRODUCER_ID, request).errorCode();
            while (RETRIABLE_ERRORS.contains(error)) {
                MeasuredBroker.pause(BACK_OFF);
                error = client.call(Apis.INIT_PRODUCER_ID, request).errorCode();
            }
            if (error != 0) {
                throw new MeasurementRejectedException("InitProducerId: error code " + error);
            }
        }
    }

    /// @param from the first producer ID
    private static void write(BlockingClient client, Topic topic, int from, int count)
            throws IOException, MeasurementRejectedException {
        for (long producerId = from; producerId < from + count; producerId++) {
            short error =
                    client.call(Apis.PRODUCE, StateRequests.produce(topic, producerId, 0))
                            .responses()
                            .getFirst()
                            .partitionResponses()
                            .getFirst()
                            .errorCode();
            if (error != 0) {
                throw new MeasurementRejectedException("Produce: error code " + error);
            }
        }
    }
}
