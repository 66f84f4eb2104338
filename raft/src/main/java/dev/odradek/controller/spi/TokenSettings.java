package dev.odradek.controller.spi;

import dev.odradek.metadata.TokenSecret;
import org.jspecify.annotations.Nullable;

/// What the node's own configuration says of delegation tokens.
///
/// @param secret `delegation.token.secret.key`; null when there are to be no tokens
/// @param maxLifetimeMs `delegation.token.max.lifetime.ms`
/// @param expiryTimeMs `delegation.token.expiry.time.ms`
/// @param expiryCheckMs `delegation.token.expiry.check.interval.ms`
public record TokenSettings(
        @Nullable TokenSecret secret, long maxLifetimeMs, long expiryTimeMs, long expiryCheckMs) {}
