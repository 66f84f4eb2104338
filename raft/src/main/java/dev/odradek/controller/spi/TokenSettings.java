package dev.odradek.controller.spi;

import dev.odradek.metadata.TokenSecret;
import org.jspecify.annotations.Nullable;

/// The delegation token settings from the node's static configuration.
///
/// @param secret `delegation.token.secret.key`; null if tokens are disabled
/// @param maxLifetimeMs `delegation.token.max.lifetime.ms`
/// @param expiryTimeMs `delegation.token.expiry.time.ms`
/// @param expiryCheckMs `delegation.token.expiry.check.interval.ms`
public record TokenSettings(
        @Nullable TokenSecret secret, long maxLifetimeMs, long expiryTimeMs, long expiryCheckMs) {}
