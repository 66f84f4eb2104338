package dev.odradek.broker.dispatch;

import org.jspecify.annotations.Nullable;

/// An inclusive range of API versions that a node serves or advertises.
///
/// @param lowest at least 0
/// @param highest at least `lowest`
public record ServedVersions(short lowest, short highest) {

    public ServedVersions {
        if (lowest < 0 || highest < lowest) {
            throw new IllegalArgumentException("Invalid version range: " + lowest + "-" + highest);
        }
    }

    /// The range from `lowest` to `highest`.
    public static ServedVersions of(int lowest, int highest) {
        return new ServedVersions(exact(lowest), exact(highest));
    }

    /// Returns this range, extended by the legacy versions of the handler's API.
    ServedVersions withLegacy(RequestHandler<?, ?> handler, @Nullable LegacyAdapters legacy) {
        return legacy == null ? this : of(Math.min(lowest, legacy.lowestVersion(handler)), highest);
    }

    public boolean contains(short version) {
        return version >= lowest && version <= highest;
    }

    @Override
    public String toString() {
        return lowest + "-" + highest;
    }

    private static short exact(int version) {
        if (version != (short) version) {
            throw new IllegalArgumentException("Invalid version: " + version);
        }
        return (short) version;
    }
}
