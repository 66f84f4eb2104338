/// Serves fetches. Start with `FetchService`, which finds the session (`FetchSessions`, KIP-227),
/// reads each partition (`PartitionReader`), and delays a fetch that has too little data
/// (`FetchInProgress`). The handler of the Fetch API is in `broker.request.log`.
///
/// Thread safety: a session is used by one connection at a time and is guarded by its own lock. A
/// fetch in progress is confined to the event loop of its connection, and other threads only post
/// tasks to that loop.
@NullMarked
package dev.odradek.broker.fetch;

import org.jspecify.annotations.NullMarked;
