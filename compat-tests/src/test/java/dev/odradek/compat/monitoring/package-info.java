/// Metrics over JMX and HTTP, compared with Apache Kafka's.
@NullMarked
package dev.odradek.compat.monitoring;

import org.jspecify.annotations.NullMarked;
