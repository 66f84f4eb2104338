package dev.odradek.broker.metadata;

import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.FenceBrokerRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import dev.odradek.wire.metadata.TopicRecord;
import dev.odradek.wire.metadata.UnregisterBrokerRecord;
import java.util.List;
import java.util.Objects;

/// Builds metadata images for a test.
public final class TestCluster {
    private final MetadataCache view;
    private ClusterImage image = ClusterImage.EMPTY;
    private long offset;

    public TestCluster() {
        this(new MetadataCache());
    }

    /// @param view receives the images
    public TestCluster(MetadataCache view) {
        this.view = view;
    }

    public MetadataCache view() {
        return view;
    }

    /// Registers an unfenced broker that advertises `listener` on port 9092.
    public TestCluster broker(int id, String listener) {
        var record = new RegisterBrokerRecord().brokerId(id).brokerEpoch(offset).fenced(false);
        record.endPoints()
                .add(
                        new RegisterBrokerRecord.BrokerEndpoint()
                                .name(listener)
                                .host("host" + id)
                                .port(9092));
        return replay(record);
    }

    public TestCluster fence(int id) {
        BrokerRegistration broker = Objects.requireNonNull(image.broker(id));
        return replay(new FenceBrokerRecord().id(id).epoch(broker.epoch()));
    }

    public TestCluster unregister(int id) {
        BrokerRegistration broker = Objects.requireNonNull(image.broker(id));
        return replay(new UnregisterBrokerRecord().brokerId(id).brokerEpoch(broker.epoch()));
    }

    public TestCluster topic(String name, Uuid id) {
        return replay(new TopicRecord().name(name).topicId(id));
    }

    public TestCluster partition(Uuid topicId, int index, int leader, List<Integer> replicas) {
        return replay(
                new PartitionRecord()
                        .topicId(topicId)
                        .partitionId(index)
                        .leader(leader)
                        .leaderEpoch(3)
                        .partitionEpoch(3)
                        .replicas(replicas)
                        .isr(replicas));
    }

    private TestCluster replay(Message record) {
        var delta = new ImageDelta(image);
        delta.replay(VersionedRecord.of(record, 0));
        image = delta.apply(new Provenance(offset++, 1, 0));
        view.publish(image);
        return this;
    }
}
