package dev.odradek.broker.access;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.net.http.HttpPages.Request;
import dev.odradek.broker.security.sasl.VerifiedCredential;
import java.util.function.Predicate;

/// An HTTP client that has authenticated with a password or a token.
///
/// @param connection represents the client to handlers and authorizers, as a client of a listener
/// @param requirements tests whether a later request meets the requirements under which the client
///   authenticated
public record Identity(
        ConnectionState connection,
        Predicate<Request> requirements,
        VerifiedCredential credential) {}
