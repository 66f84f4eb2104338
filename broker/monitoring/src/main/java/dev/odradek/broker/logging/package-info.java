/// The node's log: lines on standard output and in the files that Kafka's operators know, or where
/// a logging configuration of the user's sends them. Everything else logs through SLF4J.
///
/// Files: `server.log` and its siblings in the folder of the system property `kafka.logs.dir`.
///
/// Threads: any; whoever logs also writes.
@NullMarked
package dev.odradek.broker.logging;

import org.jspecify.annotations.NullMarked;
