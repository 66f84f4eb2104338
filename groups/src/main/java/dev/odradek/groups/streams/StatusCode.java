package dev.odradek.groups.streams;

import dev.odradek.wire.message.StreamsGroupHeartbeatResponse.Status;

/// The status codes that a heartbeat response reports along with the tasks. Source: Kafka 4.4.0
/// StreamsGroupHeartbeatResponse.Status.
enum StatusCode {
    STALE_TOPOLOGY(0),
    MISSING_SOURCE_TOPICS(1),
    INCORRECTLY_PARTITIONED_TOPICS(2),
    MISSING_INTERNAL_TOPICS(3),
    SHUTDOWN_APPLICATION(4),
    ASSIGNMENT_DELAYED(5),
    /// Reported only to version 1 and later, because older clients fail on an unknown code.
    MISSING_CLIENT_TAGS(6);

    private final byte code;

    StatusCode(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }

    Status with(String detail) {
        return new Status().statusCode(code).statusDetail(detail);
    }
}
