/// Apache Kafka's command-line tools against Odradek. Their output must match transcripts that were
/// recorded against Apache Kafka.
@NullMarked
package dev.odradek.compat.cli;

import org.jspecify.annotations.NullMarked;
