package dev.odradek.broker.peer;

import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.UnsupportedVersionException;
import dev.odradek.wire.message.ApiVersionsResponse;
import java.util.EnumMap;
import java.util.Map;

/// The API versions that another node reported when the connection was established.
public final class NodeApiVersions {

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

    /// Returns the highest version that both nodes support.
    ///
    /// @param cap the highest version that this node may use, if it implements that version
    /// @throws UnsupportedVersionException if the nodes have no version in common
    public short highest(Api<?, ?> api, short cap) {
        Range range = peerRanges.get(api.key());
        if (range == null) {
            throw new UnsupportedVersionException("the node does not support " + api);
        }
        int ownHighest = Math.min(cap, api.highestVersion());
        short highest = (short) Math.min(range.highest(), ownHighest);
        if (highest < Math.max(range.lowest(), api.lowestVersion())) {
            throw new UnsupportedVersionException(
                    "the node supports versions %d-%d of %s, and this node %d-%d"
                            .formatted(
                                    range.lowest(),
                                    range.highest(),
                                    api,
                                    api.lowestVersion(),
                                    ownHighest));
        }
        return highest;
    }
}
