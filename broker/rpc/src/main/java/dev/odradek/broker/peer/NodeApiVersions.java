package dev.odradek.broker.peer;

import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.message.ApiVersionsResponse;
import java.util.EnumMap;
import java.util.Map;

/// The API versions that another node reported when the connection was established.
public final class NodeApiVersions {
    /// Returned when the two nodes have no version in common.
    public static final short NONE = -1;

    private record Range(short lowest, short highest) {}

    private final Map<ApiKey, Range> peerRanges = new EnumMap<>(ApiKey.class);

    NodeApiVersions(ApiVersionsResponse response) {
        for (ApiVersionsResponse.ApiVersion api : response.apiKeys()) {
            ApiKey key = ApiKey.of(api.apiKey());
            if (key != null) {
                peerRanges.put(key, new Range(api.minVersion(), api.maxVersion()));
            }
        }
    }

    /// Returns the highest version that both nodes support, or [#NONE].
    ///
    /// @param cap the highest version that this node may use
    public short highest(Api<?, ?> api, short cap) {
        Range range = peerRanges.get(api.key());
        if (range == null) {
            return NONE;
        }
        short highest = (short) Math.min(range.highest(), cap);
        return highest >= Math.max(range.lowest(), api.lowestVersion()) ? highest : NONE;
    }
}
