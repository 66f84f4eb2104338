/// The node's logging. Output goes to standard output and to the same log files as in Kafka, or to
/// the appenders of a custom logging configuration. All other code logs through SLF4J.
///
/// The log files, such as `server.log`, are in the directory given by the system property
/// `kafka.logs.dir`.
///
/// Thread-safe. Each line is written synchronously by the thread that logs it.
@NullMarked
package dev.odradek.broker.logging;

import org.jspecify.annotations.NullMarked;
