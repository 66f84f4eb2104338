package dev.odradek.broker.config.setting;

/// The level at which a setting can be updated dynamically, in Kafka's terms.
public enum UpdateMode {
    READ_ONLY("read-only"),
    PER_BROKER("per-broker"),
    /// Per broker, or for all brokers as a cluster default.
    CLUSTER_WIDE("cluster-wide"),
    /// On the resource that the setting belongs to: a topic, group, subscription or quota entity.
    PER_ENTITY("per-entity");

    private final String kafkaName;

    UpdateMode(String kafkaName) {
        this.kafkaName = kafkaName;
    }

    /// The name used in Kafka's documentation.
    public String kafkaName() {
        return kafkaName;
    }
}
