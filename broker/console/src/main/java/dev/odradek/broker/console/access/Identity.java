package dev.odradek.broker.console.access;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.security.sasl.PasswordLogin;
import dev.odradek.broker.security.sasl.VerifiedPassword;

/// An HTTP client that has authenticated with a password.
///
/// @param connection represents it to handlers and authorizers, as a client of `listener`
/// @param mechanism that accepted the password
public record Identity(
        ConnectionState connection,
        ListenerPolicy listener,
        PasswordLogin mechanism,
        VerifiedPassword password) {}
