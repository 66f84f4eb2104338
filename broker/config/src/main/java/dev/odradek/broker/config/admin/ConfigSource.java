package dev.odradek.broker.config.admin;

/// The source of a value, with its DescribeConfigs code.
public enum ConfigSource {
    TOPIC(1),
    /// A dynamic setting of this broker.
    DYNAMIC_BROKER(2),
    /// A dynamic default for all brokers.
    DYNAMIC_DEFAULT_BROKER(3),
    /// From the properties file.
    STATIC_BROKER(4),
    DEFAULT(5),
    BROKER_LOGGER(6),
    CLIENT_METRICS(7),
    GROUP(8);

    private final byte code;

    ConfigSource(int code) {
        this.code = (byte) code;
    }

    /// The code used in DescribeConfigs.
    public byte code() {
        return code;
    }
}
