/// The endpoints of a node's HTTP port: metrics, health checks and the web console. Start with
/// `ConsolePart`, which assembles them. `Console` routes requests by path, `ConsolePages` serves
/// the console's files and handles logins, and `ConsoleOperations` lists the operations of the
/// console API. The HTTP listener itself is in `broker.net.http`, and its access rules are in
/// `broker.access`.
///
/// | sub-package | content |
/// | --- | --- |
/// | `api` | the operations of the console API, in one class per resource |
/// | `cluster` | the view of the cluster that a user is authorized to see |
/// | `decode` | keys and values as JSON |
/// | `json` | request input, response objects, paging and errors |
/// | `records` | reading, searching and producing records |
/// | `registry` | the client of the schema registry, and its cache |
/// | `usage` | the sizes and traffic of all brokers |
///
/// Threads: metrics scrapes run on the `metrics` thread pool, and console operations on the
/// `console` thread pool. When an operation calls a Kafka request handler, the call starts on the
/// `console-requests` task queue.
@NullMarked
package dev.odradek.broker.console;

import org.jspecify.annotations.NullMarked;
