/// Handlers that read or administer partition logs: Fetch, offset queries, DeleteRecords and log
/// directories.
@NullMarked
package dev.odradek.broker.request.log;

import org.jspecify.annotations.NullMarked;
