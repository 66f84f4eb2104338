package dev.odradek.broker.config;

import org.jspecify.annotations.Nullable;

/// The security protocol of a listener, with its ID in broker and controller registrations.
public enum SecurityProtocol {
    PLAINTEXT(0),
    SSL(1),
    SASL_PLAINTEXT(2),
    SASL_SSL(3);

    private final short id;

    SecurityProtocol(int id) {
        this.id = (short) id;
    }

    /// The ID used in broker and controller registrations.
    public short id() {
        return id;
    }

    /// Whether clients authenticate with SASL.
    public boolean isSasl() {
        return this == SASL_PLAINTEXT || this == SASL_SSL;
    }

    /// Whether connections are encrypted with TLS.
    public boolean isTls() {
        return this == SSL || this == SASL_SSL;
    }

    /// Returns the protocol with this name, ignoring case, or null if there is none.
    static @Nullable SecurityProtocol of(String name) {
        for (SecurityProtocol protocol : values()) {
            if (protocol.name().equalsIgnoreCase(name)) {
                return protocol;
            }
        }
        return null;
    }
}
