package dev.odradek.broker.mirror.copy;

import org.jspecify.annotations.Nullable;

/// Adapts the fetches of a partition to leaders that respond without records.
///
/// A leader with a replica selector redirects a consumer to a follower (KIP-392). A copier does not
/// follow, because a follower's offsets may be stale, and it must know when it has caught up. It
/// uses the last version without redirects instead, which the leader serves itself.
final class FetchMode {
    private static final int LAST_VERSION_WITHOUT_REDIRECTS = 10;
    private static final int LAST_VERSION_BY_NAME = 12;

    private boolean sourceRedirects;
    private boolean targetRedirects;

    /// The call of the last fetch if it was [Fetched#isWithheld], and otherwise null.
    private @Nullable CopyCall withheld;

    int versionMax(CopyCall call, LeaderRoute leader) {
        if (call.isForTarget() ? targetRedirects : sourceRedirects) {
            return LAST_VERSION_WITHOUT_REDIRECTS;
        }
        return leader.topicId().isZero() ? LAST_VERSION_BY_NAME : Short.MAX_VALUE;
    }

    /// Whether the next fetch for `call` repeats one that was withheld.
    boolean isRepeated(CopyCall call) {
        return call == withheld;
    }

    boolean isWithheld() {
        return withheld != null;
    }

    void onRedirected(CopyCall call) {
        targetRedirects |= call.isForTarget();
        sourceRedirects |= !call.isForTarget();
    }

    void onFetched(CopyCall call, Fetched fetched) {
        // Keep repeating the fetch if other partitions have filled the response.
        boolean isStillEmpty = call == withheld && !fetched.records().isReadable();
        withheld = fetched.isWithheld() || isStillEmpty ? call : null;
    }

    void onRestart() {
        withheld = null;
    }

    void onNewLeader() {
        sourceRedirects = false;
        targetRedirects = false;
    }
}
