/// Utilities shared by TLS and SASL for reading the key, certificate and secret files that
/// operators provide.
@NullMarked
package dev.odradek.broker.security;

import org.jspecify.annotations.NullMarked;
