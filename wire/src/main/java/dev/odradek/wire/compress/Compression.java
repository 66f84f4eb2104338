package dev.odradek.wire.compress;

import org.jspecify.annotations.Nullable;

/// The compression type of a record batch. Source: Kafka 4.3.1 CompressionType.
public enum Compression {
    NONE(0, "none", 0, 0, 0),
    GZIP(1, "gzip", 1, 9, -1),
    SNAPPY(2, "snappy", 0, 0, 0),
    LZ4(3, "lz4", 1, 17, 9),
    ZSTD(4, "zstd", -131072, 22, 3);

    private static final Compression[] BY_ID = values();

    private final int id;
    private final String configName;
    private final int levelMin;
    private final int levelMax;
    private final int levelDefault;

    Compression(int id, String configName, int levelMin, int levelMax, int levelDefault) {
        this.id = id;
        this.configName = configName;
        this.levelMin = levelMin;
        this.levelMax = levelMax;
        this.levelDefault = levelDefault;
    }

    /// The value of the lowest three attribute bits of a batch.
    public int id() {
        return id;
    }

    /// The lower-case name used in `compression.type`.
    public String configName() {
        return configName;
    }

    /// The lowest level. The default may be outside the range, as gzip's -1 is.
    public int levelMin() {
        return levelMin;
    }

    public int levelMax() {
        return levelMax;
    }

    public int levelDefault() {
        return levelDefault;
    }

    /// @return the compression type with this ID, or null if the ID is unknown
    public static @Nullable Compression of(int id) {
        return id >= 0 && id < BY_ID.length ? BY_ID[id] : null;
    }
}
