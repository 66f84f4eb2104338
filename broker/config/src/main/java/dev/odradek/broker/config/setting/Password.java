package dev.odradek.broker.config.setting;

/// A secret whose string form is `[hidden]`, as in Kafka.
///
/// @param secret the clear text
public record Password(String secret) {
    public static final String HIDDEN = "[hidden]";

    @Override
    public String toString() {
        return HIDDEN;
    }
}
