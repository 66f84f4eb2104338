package dev.odradek.compat.comparison;

/// A deliberate difference from Kafka, which `docs/reference/differences.md` or
/// `docs/operating/old-clients.md` lists, or a result that the protocol leaves open.
enum Exemption {
    RESPONSE_CANNOT_GROW("a fetch does not wait while a partition has more records than fit"),
    OFFSET_NOT_YET_READABLE(
            "a consumer waits at an offset above the high watermark or last stable offset"),
    RETENTION_WITHOUT_CLEANER(
            "retention applies to a compacted topic even while the cleaner is off"),
    EXPIRED_WITHOUT_TIMESTAMPS("such records expire by the last write of their segment"),
    ROLLED_WITHOUT_TIMESTAMPS("such records roll a segment by the clock"),
    SEARCHED_WITHOUT_TIMESTAMPS("Kafka ends a search at a segment of such records"),
    SEARCHED_DELETED_RECORDS("Kafka ends a search at a segment whose matches are all deleted"),
    LATEST_RECORD_DELETED("a deleted record has the largest timestamp until its segment is gone"),
    RECOMPRESSED_SIZES("the size of a batch that the broker compresses is up to its libraries"),
    ROLLED_BY_THE_CLOCK("a time index fills with append times, which depend on the clock"),
    CONVERTED_FETCH("the broker decides how many old messages a response has"),
    ZSTD_AS_IN_KAFKA_4("Kafka 4 serves Fetch 4 to 9 from a topic with compression.type=zstd"),
    COMMIT_TOO_LARGE("Kafka 4.4.0 has no specific error for a commit that exceeds a batch"),
    VALIDATED_FIRST("an invalid batch gets its own error even while the ISR is too small"),
    CONVERTED_FIRST("old messages that are too large once converted are not validated further"),
    ELIGIBLE_REPLICAS("a change of min.insync.replicas clears the ELR of fewer partitions"),
    DEFAULTS_OF_KAFKA_4("Odradek has the settings and defaults of Kafka 4");

    private final String reason;

    Exemption(String reason) {
        this.reason = reason;
    }

    String reason() {
        return reason;
    }
}
