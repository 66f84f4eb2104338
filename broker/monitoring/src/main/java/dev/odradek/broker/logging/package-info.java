/// The node's logging: lines on standard output and in the files that Kafka operators know, or in
/// the appenders of a custom logging configuration. All other code logs through SLF4J.
///
/// Files: `server.log` and its siblings, in the directory given by the system property
/// `kafka.logs.dir`.
///
/// Threads: any; the logging thread also does the writing.
@NullMarked
package dev.odradek.broker.logging;

import org.jspecify.annotations.NullMarked;
