/// TLS engines for connections. `TlsEngines` selects BoringSSL or the JDK for each handshake, so
/// that the result follows the TLS policy of the JVM.
@NullMarked
package dev.odradek.broker.net.tls;

import org.jspecify.annotations.NullMarked;
