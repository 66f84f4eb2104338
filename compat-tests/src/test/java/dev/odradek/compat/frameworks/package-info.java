/// Processing with Kafka Streams, Kafka Connect, Debezium, Apache Flink and Apache Spark.
@NullMarked
package dev.odradek.compat.frameworks;

import org.jspecify.annotations.NullMarked;
