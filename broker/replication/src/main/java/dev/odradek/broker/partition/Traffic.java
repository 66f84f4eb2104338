package dev.odradek.broker.partition;

/// The kinds of topic traffic, with the names of Kafka's `BrokerTopicMetrics`.
public enum Traffic {
    MESSAGES_IN("MessagesInPerSec", "messages", Scope.LEADER),
    BYTES_IN("BytesInPerSec", "bytes", Scope.LEADER),
    BYTES_REJECTED("BytesRejectedPerSec", "bytes", Scope.LEADER),
    PRODUCE_REQUESTS("TotalProduceRequestsPerSec", Scope.LEADER),
    FAILED_PRODUCE_REQUESTS("FailedProduceRequestsPerSec", Scope.LEADER),
    /// Records that were converted from an old format, or recompressed with the topic's codec.
    PRODUCE_CONVERSIONS("ProduceMessageConversionsPerSec", Scope.LEADER),
    BYTES_OUT("BytesOutPerSec", "bytes", Scope.REPLICA),
    FETCH_REQUESTS("TotalFetchRequestsPerSec", Scope.REPLICA),
    FAILED_FETCH_REQUESTS("FailedFetchRequestsPerSec", Scope.REPLICA),
    /// Records that were converted to an old message format.
    FETCH_CONVERSIONS("FetchMessageConversionsPerSec", Scope.REPLICA),
    SHARE_FETCHES("TotalShareFetchRequestsPerSec", Scope.REPLICA),
    FAILED_SHARE_FETCHES("FailedShareFetchRequestsPerSec", Scope.REPLICA),
    SHARE_ACKNOWLEDGEMENTS("TotalShareAcknowledgementRequestsPerSec", Scope.REPLICA),
    FAILED_SHARE_ACKNOWLEDGEMENTS("FailedShareAcknowledgementRequestsPerSec", Scope.REPLICA),

    /// Reads that returned records from remote storage.
    REMOTE_FETCHES("RemoteFetchRequestsPerSec", Scope.TIERED),
    REMOTE_FETCH_BYTES("RemoteFetchBytesPerSec", "bytes", Scope.TIERED),
    FAILED_REMOTE_FETCHES("RemoteFetchErrorsPerSec", Scope.TIERED),

    REMOTE_COPIES("RemoteCopyRequestsPerSec", Scope.TIERED),
    REMOTE_COPY_BYTES("RemoteCopyBytesPerSec", "bytes", Scope.TIERED),
    FAILED_REMOTE_COPIES("RemoteCopyErrorsPerSec", Scope.TIERED),
    REMOTE_DELETES("RemoteDeleteRequestsPerSec", Scope.TIERED),
    FAILED_REMOTE_DELETES("RemoteDeleteErrorsPerSec", Scope.TIERED),

    /// Attempts of followers to download their state from remote storage.
    REMOTE_STATE_BUILDS("BuildRemoteLogAuxStateRequestsPerSec", Scope.TIERED),
    FAILED_REMOTE_STATE_BUILDS("BuildRemoteLogAuxStateErrorsPerSec", Scope.TIERED),

    REPLICATION_BYTES_IN("ReplicationBytesInPerSec", "bytes", Scope.BROKER),
    REPLICATION_BYTES_OUT("ReplicationBytesOutPerSec", "bytes", Scope.BROKER),
    REASSIGNMENT_BYTES_IN("ReassignmentBytesInPerSec", "bytes", Scope.BROKER),
    REASSIGNMENT_BYTES_OUT("ReassignmentBytesOutPerSec", "bytes", Scope.BROKER),
    RECORDS_WITHOUT_KEY("NoKeyCompactedTopicRecordsPerSec", Scope.BROKER),
    WRONG_CRC("InvalidMessageCrcRecordsPerSec", Scope.BROKER),
    WRONG_OFFSET_OR_SEQUENCE("InvalidOffsetOrSequenceRecordsPerSec", Scope.BROKER),
    WRONG_MAGIC("InvalidMagicNumberRecordsPerSec", Scope.BROKER);

    /// The granularity at which traffic is counted, in addition to the broker-wide total.
    public enum Scope {
        /// Per topic, while this broker leads at least one partition of the topic.
        LEADER,
        /// Per topic with a replica on this broker.
        REPLICA,
        /// Like [#REPLICA], but only on a broker with tiered storage.
        TIERED,
        /// Broker-wide only.
        BROKER
    }

    private final String metric;
    private final String eventType;
    private final Scope scope;

    Traffic(String metric, Scope scope) {
        this(metric, "requests", scope);
    }

    Traffic(String metric, String eventType, Scope scope) {
        this.metric = metric;
        this.eventType = eventType;
        this.scope = scope;
    }

    /// The value of the `name` key in the MBean names.
    public String metric() {
        return metric;
    }

    String eventType() {
        return eventType;
    }

    public Scope scope() {
        return scope;
    }
}
