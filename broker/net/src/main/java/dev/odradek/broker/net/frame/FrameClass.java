package dev.odradek.broker.net.frame;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.wire.ApiKey;

/// The classes of requests that [FrameBudget] accounts for separately, so that one class cannot
/// starve another of memory. Waiting requests are served in this order.
public enum FrameClass {
    /// Requests from other nodes, on the controller listener or a dedicated inter-broker listener.
    CLUSTER(1),
    /// Fetch requests on any other listener, which followers may share with clients.
    FETCH(1),
    /// Up to 128 KiB.
    SMALL(2),
    /// Up to 2 MiB, which covers every request of a producer with default settings.
    MEDIUM(4),
    /// Up to 16 MiB.
    LARGE(2),
    /// Above 16 MiB.
    HUGE(0);

    private static final int PARTS = 32;
    private static final int SMALL_BYTES_MAX = 128 * 1024;
    private static final int MEDIUM_BYTES_MAX = 2 * 1024 * 1024;
    private static final int LARGE_BYTES_MAX = 16 * 1024 * 1024;

    /// The maximum size of a request in the `CLUSTER` or `FETCH` class. It is enough for a full
    /// fetch of 200,000 partitions.
    private static final int REPLICATION_BYTES_MAX = 8 * 1024 * 1024;

    private final int reservedParts;

    FrameClass(int reservedParts) {
        this.reservedParts = reservedParts;
    }

    /// Returns the part of a budget of `limitBytes` that only this class can use.
    long reservedBytes(long limitBytes) {
        return limitBytes / PARTS * reservedParts;
    }

    /// Returns the class of a request based only on its size.
    static FrameClass of(int frameBytes) {
        if (frameBytes <= MEDIUM_BYTES_MAX) {
            return frameBytes <= SMALL_BYTES_MAX ? SMALL : MEDIUM;
        }
        return frameBytes <= LARGE_BYTES_MAX ? LARGE : HUGE;
    }

    /// Returns the class of an incoming request.
    static FrameClass of(int frameBytes, short apiKey, Origin origin) {
        if (frameBytes > REPLICATION_BYTES_MAX || apiKey == ApiKey.PRODUCE.id()) {
            return of(frameBytes);
        }
        if (origin == Origin.CLUSTER) {
            return CLUSTER;
        }
        boolean isFetch =
                apiKey == ApiKey.FETCH.id() || apiKey == ApiKey.OFFSET_FOR_LEADER_EPOCH.id();
        return isFetch ? FETCH : of(frameBytes);
    }

    /// The senders that a listener is meant for.
    public enum Origin {
        CLIENTS,
        CLUSTER;

        public static Origin of(ListenerBinding listener) {
            return listener.privileged() || listener.role() == ListenerRole.CONTROLLER
                    ? CLUSTER
                    : CLIENTS;
        }
    }
}
