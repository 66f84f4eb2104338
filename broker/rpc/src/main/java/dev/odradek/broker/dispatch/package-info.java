/// From a request's frame to its handler and back: routes, versions, what is known of the request
/// and its connection, what it costs its client, and the reply that is given exactly once.
///
/// Files: none.
///
/// Threads: a request starts on the event loop of its connection, where handlers must not block;
/// its reply may come from any thread.
@NullMarked
package dev.odradek.broker.dispatch;

import org.jspecify.annotations.NullMarked;
