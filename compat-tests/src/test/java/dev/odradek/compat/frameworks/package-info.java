/// Exactly-once processing with Kafka Streams, Kafka Connect and Apache Flink.
@NullMarked
package dev.odradek.compat.frameworks;

import org.jspecify.annotations.NullMarked;
