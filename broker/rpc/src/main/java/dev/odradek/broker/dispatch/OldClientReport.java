package dev.odradek.broker.dispatch;

import dev.odradek.wire.ApiKey;
import java.util.List;

/// The clients that have sent legacy request versions to a node since it started.
///
/// @param entries at most [#ENTRIES_MAX], the most recently seen first
/// @param isTruncated whether the node has served other old clients too
public record OldClientReport(List<Entry> entries, boolean isTruncated) {
    /// Keeps a report within the size limit of a tagged field.
    public static final int ENTRIES_MAX = 1_000;

    public static final OldClientReport EMPTY = new OldClientReport(List.of(), false);

    /// @param lastSeenMs the wall-clock time of the client's last legacy request
    public record Entry(OldClient client, List<RequestVersion> requests, long lastSeenMs) {}

    /// One version of an API.
    public record RequestVersion(short apiKey, short version) {
        @Override
        public String toString() {
            ApiKey api = ApiKey.of(apiKey);
            return (api == null ? "API " + apiKey : api.name()) + " v" + version;
        }
    }
}
