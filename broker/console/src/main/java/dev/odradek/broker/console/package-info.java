/// The content of a node's HTTP port: metrics, health checks and the web console. Start with
/// `ConsolePart`, which assembles it. `Console` routes requests by path, `ConsolePages` serves the
/// console's files and logins, and `ConsoleOperations` lists the operations of its API. The HTTP
/// listener itself is in `broker.net.http`.
///
/// | sub-package | content |
/// | --- | --- |
/// | `access` | which hosts, proxies and users may use the port |
/// | `api` | the operations of the console API, in one class per resource |
/// | `cluster` | the view of the cluster that a user is authorized to see |
/// | `json` | request input, response objects, paging and errors |
///
/// Threads: scrapes run on the pool `metrics`, and console operations on the pool `console`. Their
/// calls to request handlers start on the queue `console-requests`.
@NullMarked
package dev.odradek.broker.console;

import org.jspecify.annotations.NullMarked;
