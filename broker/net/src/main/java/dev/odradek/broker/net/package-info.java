/// The broker's side of the network: listeners, limits on connections, frames, the order of
/// answers, back-pressure. Bytes become frames here and frames become requests in `broker.request`.
///
/// Files: none.
///
/// Threads: each connection belongs to one event loop and is touched by no other; only the memory
/// budgets and [dev.odradek.broker.net.listener.ConnectionAdmission] are shared. Their locks are
/// leaves.
@NullMarked
package dev.odradek.broker.net;

import org.jspecify.annotations.NullMarked;
