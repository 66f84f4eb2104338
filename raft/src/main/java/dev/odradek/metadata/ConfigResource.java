package dev.odradek.metadata;

/// A resource that has dynamic configs.
///
/// @param name the topic, broker ID, subscription or group; empty for the cluster-wide broker
///   defaults
public record ConfigResource(Type type, String name) implements Comparable<ConfigResource> {
    /// The cluster-wide broker defaults.
    public static final ConfigResource ALL_BROKERS = new ConfigResource(Type.BROKER, "");

    /// The resource types, with Kafka's codes.
    public enum Type {
        UNKNOWN(0),
        TOPIC(2),
        BROKER(4),
        BROKER_LOGGER(8),
        CLIENT_METRICS(16),
        GROUP(32);

        private final byte code;

        Type(int code) {
            this.code = (byte) code;
        }

        public byte code() {
            return code;
        }

        /// Returns the type with that code, or UNKNOWN.
        public static Type of(byte code) {
            for (var type : values()) {
                if (type.code == code) {
                    return type;
                }
            }
            return UNKNOWN;
        }
    }

    public static ConfigResource topic(String name) {
        return new ConfigResource(Type.TOPIC, name);
    }

    public static ConfigResource broker(int id) {
        return new ConfigResource(Type.BROKER, Integer.toString(id));
    }

    public static ConfigResource group(String id) {
        return new ConfigResource(Type.GROUP, id);
    }

    // Implemented explicitly, because a record's generated `hashCode` is linked on first use, which
    // would slow down every startup.
    @Override
    public int hashCode() {
        return 31 * type.code + name.hashCode();
    }

    @Override
    public int compareTo(ConfigResource other) {
        int byType = type.compareTo(other.type);
        return byType != 0 ? byType : name.compareTo(other.name);
    }
}
