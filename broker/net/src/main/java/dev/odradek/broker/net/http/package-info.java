/// The HTTP listener, with optional TLS. It parses requests, enforces limits and passes them to
/// `HttpPages`, which the console implements.
@NullMarked
package dev.odradek.broker.net.http;

import org.jspecify.annotations.NullMarked;
