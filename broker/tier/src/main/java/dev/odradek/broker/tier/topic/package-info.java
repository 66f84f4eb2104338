/// The built-in segment catalog, which keeps its records in the topic `__remote_log_metadata` in
/// Kafka's format. Kafka nodes may lead that topic, read it and write to it at the same time.
@NullMarked
package dev.odradek.broker.tier.topic;

import org.jspecify.annotations.NullMarked;
