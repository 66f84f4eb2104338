/// The OAUTHBEARER mechanism (RFC 7628): validates tokens as a server, and retrieves and refreshes
/// them as a client. Start with `OAuthSetup`.
@NullMarked
package dev.odradek.broker.security.sasl.oauth;

import org.jspecify.annotations.NullMarked;
