package dev.odradek.broker.simulation.client;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.UnsupportedVersionException;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.InitProducerIdResponse;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Produces as Kafka's idempotent producer does: at most five batches per partition are in flight,
/// each batch is retried until it is acknowledged, and a batch is retried only when all earlier
/// batches are complete. Unlike Kafka's producer, it sends nothing to a new leader while the old
/// one may still respond. Otherwise the first batch that the new leader sees from an unknown
/// producer might not be that producer's first batch.
///
/// If the leader no longer has the producer's last batch, the producer fails the batches that it
/// has sent, and continues in a new epoch (KIP-360).
public final class IdempotentProducer {

    private static final int MAX_IN_FLIGHT = 5;
    private static final int BATCHES_REMEMBERED = 10;
    private static final int MAX_BUFFERED = 50;

    private final int number;
    private final ClusterClient client;
    private final History history;
    private final Leaders leaders;
    private final Map<TopicPartition, PartitionQueue> queues = new TreeMap<>();

    private long id = -1;
    private short epoch;

    /// Global knowledge of leadership, which real producers do not have.
    public interface Leaders {
        /// Whether this broker is the most recently elected leader of the partition.
        boolean isNewest(PeerAddress broker, TopicPartition partition);
    }

    public IdempotentProducer(int number, ClusterClient client, History history, Leaders leaders) {
        this.number = number;
        this.client = client;
        this.history = history;
        this.leaders = leaders;
    }

    /// Requests a producer ID, retrying until it succeeds.
    public void begin() {
        client.send(
                client.anyBroker(),
                Apis.INIT_PRODUCER_ID,
                _ -> new InitProducerIdRequest().transactionalId(null).transactionTimeoutMs(-1),
                outcome -> {
                    if (outcome instanceof PeerOutcome.Responded<InitProducerIdResponse> responded
                            && responded.response().errorCode() == ErrorCode.NONE.code()) {
                        id = responded.response().producerId();
                        epoch = responded.response().producerEpoch();
                        queues.values().forEach(PartitionQueue::drain);
                    } else {
                        client.loop().schedule(ClusterClient.BACKOFF_MS, this::begin);
                    }
                });
    }

    /// Writes the next values to a partition.
    public void write(TopicPartition partition, int count) {
        queues.computeIfAbsent(partition, PartitionQueue::new).write(count);
    }

    /// Whether the buffer has room for the partition. Kafka's producer blocks its caller until it
    /// does.
    public boolean hasRoom(TopicPartition partition) {
        PartitionQueue queue = queues.get(partition);
        return queue == null || queue.unfinished.size() < MAX_BUFFERED;
    }

    /// Whether everything is acknowledged.
    public boolean isDone() {
        return queues.values().stream().allMatch(queue -> queue.unfinished.isEmpty());
    }

    @Override
    public String toString() {
        return "producer %d (ID %d), pending %s"
                .formatted(
                        number,
                        id,
                        queues.values().stream()
                                .filter(queue -> !queue.unfinished.isEmpty())
                                .toList());
    }

    private static final class Batch {
        final int sequence;
        final long firstNumber;
        final int count;
        boolean tried;
        boolean inFlight;
        // An attempt has ended without telling whether the batch is in the log.
        boolean mayBeAppended;
        // Written to a connection, and has neither received a response nor failed since.
        boolean written;

        Batch(int sequence, long firstNumber, int count) {
            this.sequence = sequence;
            this.firstNumber = firstNumber;
            this.count = count;
        }
    }

    /// The batches of one partition.
    private final class PartitionQueue {
        private final TopicPartition partition;
        private final TreeMap<Integer, Batch> unfinished = new TreeMap<>();
        private int nextSequence;
        private long nextNumber;
        private int inFlight;
        private @Nullable PeerAddress sentTo;
        private int epochBumps;
        private boolean needsNewEpoch;
        // The offset of each acknowledged value, or -1.
        private final TreeMap<Long, Long> offsets = new TreeMap<>();
        // The base offset of each acknowledged batch, by its first number.
        private final TreeMap<Long, Long> baseOffsets = new TreeMap<>();

        PartitionQueue(TopicPartition partition) {
            this.partition = partition;
        }

        @Override
        public String toString() {
            return "%s from sequence %d, %d in flight, leader %s"
                    .formatted(
                            partition, unfinished.firstKey(), inFlight, client.leader(partition));
        }

        void write(int count) {
            for (int i = 0; i < count; i++) {
                history.sending(partition, History.value(number, nextNumber + i));
            }
            enqueue(nextNumber, count);
            nextNumber += count;
            drain();
        }

        private void enqueue(long firstNumber, int count) {
            unfinished.put(nextSequence, new Batch(nextSequence, firstNumber, count));
            nextSequence += count;
        }

        private void bumpEpoch() {
            List<Batch> unsent =
                    unfinished.values().stream().filter(batch -> !batch.tried).toList();
            unfinished.clear();
            nextSequence = 0;
            epochBumps++;
            needsNewEpoch = false;
            unsent.forEach(batch -> enqueue(batch.firstNumber, batch.count));
        }

        void drain() {
            ClusterClient.Leader leader = client.leader(partition);
            if (id < 0 || (needsNewEpoch && inFlight > 0)) {
                return;
            }
            if (needsNewEpoch) {
                bumpEpoch();
            }
            if (leader == null) {
                client.refresh();
                drainLater();
                return;
            }
            for (Batch batch : unfinished.values()) {
                if (batch.inFlight) {
                    continue;
                }
                boolean first = unfinished.firstKey() == batch.sequence;
                boolean elsewhere = inFlight > 0 && !leader.address().equals(sentTo);
                if (inFlight >= MAX_IN_FLIGHT || elsewhere || (batch.tried && !first)) {
                    return;
                }
                send(batch, leader);
            }
        }

        private boolean mayLackPredecessor(Batch batch) {
            long value = History.value(number, batch.firstNumber);
            Map.Entry<Long, Long> previous = offsets.lowerEntry(value);
            return previous == null
                    ? history.mayBeMissing(partition, value, -1)
                    : history.mayBeMissing(partition, previous.getKey(), previous.getValue());
        }

        private boolean followsDamage(Batch batch) {
            Map.Entry<Long, Long> previous = baseOffsets.lowerEntry(batch.firstNumber);
            long previousOffset = previous == null ? -1 : previous.getValue();
            // The offset of a batch without a response is unknown.
            return Exemption.LAST_BATCH_DAMAGED.appliesIf(
                    history.missing()
                            .wasDamagedOnLeader(
                                    partition,
                                    offset ->
                                            offset == previousOffset
                                                    || (batch.mayBeAppended
                                                            && offset > previousOffset)));
        }

        private boolean mayBeCleanedAway(Batch batch) {
            return Exemption.RETRIED_BATCH_CLEANED.appliesIf(
                    history.missing().isCompacted(partition)
                            && batch.mayBeAppended
                            && unfinished.tailMap(batch.sequence, false).values().stream()
                                    .anyMatch(later -> later.tried));
        }

        private boolean isOutrun(Batch batch) {
            long acknowledged = baseOffsets.tailMap(batch.firstNumber, false).size();
            long pending =
                    unfinished.tailMap(batch.sequence, false).values().stream()
                            .filter(later -> later.tried)
                            .count();
            return Exemption.RETRIED_BATCH_OUTRUN.appliesIf(
                    batch.mayBeAppended && acknowledged + pending >= BATCHES_REMEMBERED);
        }

        private void drainLater() {
            client.loop().schedule(ClusterClient.BACKOFF_MS, this::drain);
        }

        private void send(Batch batch, ClusterClient.Leader leader) {
            batch.tried = true;
            batch.inFlight = true;
            inFlight++;
            sentTo = leader.address();
            client.send(
                    leader.address(),
                    Apis.PRODUCE,
                    version -> request(batch, version),
                    outcome -> {
                        batch.inFlight = false;
                        batch.written = false;
                        inFlight--;
                        onOutcome(batch, leader.address(), outcome);
                    });
        }

        /// Builds the request once a connection exists. Kafka's producer holds its batches until
        /// then, so a batch must not overtake an earlier one that timed out while waiting for the
        /// connection.
        private ProduceRequest request(Batch batch, short version) {
            if (!unfinished.headMap(batch.sequence).values().stream().allMatch(b -> b.written)) {
                throw UnsupportedVersionException.version("an out-of-order batch", version);
            }
            batch.written = true;
            return new ClientBatch(
                            null,
                            id,
                            (short) (epoch + epochBumps),
                            batch.sequence,
                            History.value(number, batch.firstNumber),
                            batch.count)
                    .request(partition, client);
        }

        private void onOutcome(
                Batch batch, PeerAddress broker, PeerOutcome<ProduceResponse> outcome) {
            if (!(outcome instanceof PeerOutcome.Responded<ProduceResponse> responded)) {
                batch.mayBeAppended = true;
                client.refresh();
                drainLater();
                return;
            }
            var result =
                    responded.response().responses().getFirst().partitionResponses().getFirst();
            ErrorCode error = ErrorCode.of(result.errorCode());
            switch (error) {
                case NONE, DUPLICATE_SEQUENCE_NUMBER -> {
                    for (int i = 0; i < batch.count; i++) {
                        long value = History.value(number, batch.firstNumber + i);
                        long offset = error == ErrorCode.NONE ? result.baseOffset() + i : -1;
                        history.acknowledged(partition, value, offset);
                        offsets.put(value, offset);
                    }
                    baseOffsets.put(batch.firstNumber, result.baseOffset());
                    unfinished.remove(batch.sequence);
                    drain();
                }
                case OUT_OF_ORDER_SEQUENCE_NUMBER, UNKNOWN_PRODUCER_ID -> {
                    boolean isGap =
                            unfinished.firstKey() == batch.sequence
                                    && !Exemption.SEQUENCE_ERROR_OF_REPLACED_LEADER.appliesIf(
                                            !leaders.isNewest(broker, partition));
                    needsNewEpoch |= isGap;
                    ViolationException.check(
                            !isGap
                                    || mayLackPredecessor(batch)
                                    || mayBeCleanedAway(batch)
                                    || isOutrun(batch)
                                    || followsDamage(batch),
                            History.SEQUENCES_GAPLESS,
                            "%s returned to producer %d the error %s for sequence %d, although"
                                    + " all earlier batches were acknowledged: %s",
                            partition,
                            id,
                            error,
                            batch.sequence,
                            result.errorMessage());
                    drainLater();
                }
                default -> {
                    ViolationException.check(
                            error.retriable(),
                            History.SEQUENCES_GAPLESS,
                            "%s returned to producer %d the error %s for sequence %d",
                            partition,
                            id,
                            error,
                            batch.sequence);
                    batch.mayBeAppended = true;
                    client.refresh();
                    drainLater();
                }
            }
        }
    }
}
