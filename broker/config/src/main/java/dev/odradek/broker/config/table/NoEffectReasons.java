package dev.odradek.broker.config.table;

/// Explanations of why a setting has no effect, each shared by several settings. They appear in
/// warnings and in the settings reference.
final class NoEffectReasons {
    static final String NO_PURGING = "a delayed request is removed as soon as it completes";
    static final String NO_LINGER = "writes are never delayed, and concurrent writes share a flush";
    static final String NO_CACHED_BUFFER = "coordinators do not cache a write buffer";
    static final String FIXED_THROTTLE = "replication throttles use a fixed window of 10 seconds";
    static final String EVEN_MOVES =
            "replica moves between directories are throttled evenly, without windows";
    static final String FIXED_METRIC_WINDOWS = "rates and percentiles use fixed windows";
    static final String FIXED_CONNECT_TIMEOUT =
            "connections to other nodes have a fixed setup timeout of 10 seconds";
    static final String NO_EVENT_SAMPLING =
            "the controller does not log the processing times of its events";
    static final String KAFKA_TESTS_ONLY = "only Kafka's own tests use the feature";
    static final String NOT_A_QUOTA =
            "credentials are not quotas; kafka-configs.sh sets them with AlterUserScramCredentials";

    static final String NO_ASSIGNOR_OFFLOAD = "assignors always run on the coordinator's threads";
    static final String NO_WARMUP_TASKS = "the coordinator assigns no warm-up tasks";

    private NoEffectReasons() {}
}
