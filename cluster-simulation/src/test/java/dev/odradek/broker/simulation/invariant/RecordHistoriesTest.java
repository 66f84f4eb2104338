package dev.odradek.broker.simulation.invariant;

import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// Constructed histories of producers and consumers that the checks must reject.
class RecordHistoriesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final History history = new History();

    @Test
    void detectsAcknowledgedRecordThatNoConsumerFinds() {
        history.acknowledged(ORDERS, 10, 0);
        history.read(ORDERS, 10, 0);
        history.check();
        history.acknowledged(ORDERS, 11, 1);

        History.ACKNOWLEDGED_KEPT.assertViolatedBy(history::check);
    }

    @Test
    void detectsAcknowledgedRecordThatOneReplicaLacks() {
        history.acknowledged(ORDERS, 10, 0);
        history.checkReplica(ORDERS, "leader", Map.of(0L, 10L));

        History.ACKNOWLEDGED_KEPT.assertViolatedBy(
                () -> history.checkReplica(ORDERS, "follower", Map.of()));
    }

    @Test
    void detectsRecordThatDisappearsAfterItWasRead() {
        history.read(ORDERS, 10, 0);

        History.NO_TRUNCATION_SEEN.assertViolatedBy(
                () -> history.checkReplica(ORDERS, "leader", Map.of()));
    }

    @Test
    void detectsDuplicate() {
        history.read(ORDERS, 10, 0);

        History.WRITTEN_ONCE.assertViolatedBy(() -> history.read(ORDERS, 10, 1));
    }

    @Test
    void detectsReplacedRecord() {
        history.acknowledged(ORDERS, 10, 0);

        History.OFFSETS_AGREE.assertViolatedBy(() -> history.read(ORDERS, 11, 0));
    }

    @Test
    void detectsReordering() {
        history.read(ORDERS, 11, 0);
        history.read(ORDERS, 10, 1);

        History.ORDER_KEPT.assertViolatedBy(history::check);
    }

    @Test
    void detectsReorderingOfRecordsThatAreDeletedLater() {
        var retainedFrom = new AtomicLong();
        var deleting = new History(_ -> retainedFrom.get());
        deleting.read(ORDERS, 11, 0);
        deleting.read(ORDERS, 10, 1);
        retainedFrom.set(2);

        History.ORDER_KEPT.assertViolatedBy(deleting::check);
    }

    @Test
    void detectsDeletedRecordsThatReturnAfterALossOfLaterOnes() {
        var deleted = new DeletedPrefix();
        deleted.onAcknowledged(10, List.of(1));
        deleted.onLoss(10);

        DeletedPrefix.DELETED_STAY_DELETED.assertViolatedBy(() -> deleted.onElected(ORDERS, 1, 0));
    }
}
