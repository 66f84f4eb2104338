/// The SCRAM mechanisms (RFC 5802), for users and delegation tokens, as server and as client.
@NullMarked
package dev.odradek.broker.security.sasl.scram;

import org.jspecify.annotations.NullMarked;
