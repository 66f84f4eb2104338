/// Routes a request's frame to its handler, and the response back. Start with `RequestDispatcher`.
/// A `RequestHandler` receives a `RequestContext`, which describes the request and its connection,
/// and a `Responder`, which it completes exactly once. `ApiVersionsHandler` derives its response
/// from the routes. Higher modules implement interfaces such as `Authenticator` and
/// `ListenerControl`.
///
/// This package accesses no files.
///
/// A request starts on the event loop of its connection, where handlers must not block; its
/// response may come from any thread.
@NullMarked
package dev.odradek.broker.dispatch;

import org.jspecify.annotations.NullMarked;
