package dev.odradek.broker.console.access;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.security.sasl.PasswordLogin;
import dev.odradek.broker.security.sasl.VerifiedPassword;

/// An HTTP client that has authenticated with a password.
///
/// @param connection represents the client to handlers and authorizers, as a client of `listener`
/// @param mechanism the mechanism that accepted the password
public record Identity(
        ConnectionState connection,
        ListenerPolicy listener,
        PasswordLogin mechanism,
        VerifiedPassword password) {}
