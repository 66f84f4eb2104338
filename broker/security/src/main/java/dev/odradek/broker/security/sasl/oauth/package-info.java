/// The OAUTHBEARER mechanism (RFC 7628): validates tokens as a server, and retrieves and refreshes
/// them as a client. Start with `OAuthSetup`.
///
/// It is built in, so that it needs none of Kafka's jars, and uses jose4j as Kafka does. Anything
/// that it cannot do runs on Kafka's classes.
@NullMarked
package dev.odradek.broker.security.sasl.oauth;

import org.jspecify.annotations.NullMarked;
