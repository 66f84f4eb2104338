/// The handlers of the requests that a broker serves itself. Each sub-package lists its handlers in
/// `*Handlers` classes, and `cluster.DispatchPart` installs the handlers of every `NodePart` in the
/// dispatcher. Requests for the controller are handled in `broker.forward`.
///
/// | sub-package | content |
/// | --- | --- |
/// | `produce` | Produce |
/// | `log` | Fetch, offset queries, DeleteRecords and log directories |
/// | `cluster` | descriptions of brokers, topics and partitions |
/// | `config` | configurations and logger levels |
/// | `group` | classic, consumer and streams groups, and committed offsets |
/// | `share` | share groups |
/// | `transaction` | producer IDs, transactions and transaction markers |
/// | `security` | ACLs, quotas, SCRAM credentials and delegation tokens |
///
/// Files: none.
///
/// Threads: a request starts on the event loop of its connection, where handlers must not block;
/// its response may come from any thread.
@NullMarked
package dev.odradek.broker.request;

import org.jspecify.annotations.NullMarked;
