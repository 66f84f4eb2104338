package dev.odradek.broker.net;

import dev.odradek.wire.ApiKey;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ShareFetchRequest;
import dev.odradek.wire.message.SyncGroupRequest;

/// The reason why a request may wait after its handler has returned.
enum WaitReason {
    REPLICAS("waiting for replication"),
    FLUSH("waiting for the disk"),
    RECORDS("waiting for records"),
    MEMBERS("waiting for other group members"),
    COORDINATOR("waiting for the coordinator and the replication of its log"),
    OTHERS("waiting for other nodes or threads");

    private static final short ACKS_ALL = -1;

    /// The expected wait of requests that have no known bound.
    private static final int UNBOUNDED_MS = Integer.MAX_VALUE;

    private final String description;

    WaitReason(String description) {
        this.description = description;
    }

    /// Returns the phrase for the slow request log, as in "2 ms waiting for records".
    String description() {
        return description;
    }

    static WaitReason of(Message request) {
        if (request instanceof ProduceRequest produce) {
            return produce.acks() == ACKS_ALL || produce.acks() == CopyWrite.ACKS
                    ? REPLICAS
                    : FLUSH;
        }
        ApiKey key = ApiKey.of(request.apiKey());
        return switch (key) {
            case FETCH, SHARE_FETCH -> RECORDS;
            case JOIN_GROUP, SYNC_GROUP -> MEMBERS;
            case OFFSET_COMMIT,
                    OFFSET_FETCH,
                    OFFSET_DELETE,
                    TXN_OFFSET_COMMIT,
                    HEARTBEAT,
                    LEAVE_GROUP,
                    DELETE_GROUPS,
                    CONSUMER_GROUP_HEARTBEAT,
                    SHARE_GROUP_HEARTBEAT,
                    STREAMS_GROUP_HEARTBEAT,
                    INIT_PRODUCER_ID,
                    ADD_PARTITIONS_TO_TXN,
                    ADD_OFFSETS_TO_TXN,
                    END_TXN,
                    INITIALIZE_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE,
                    WRITE_SHARE_GROUP_STATE,
                    DELETE_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE_SUMMARY ->
                    COORDINATOR;
            case null, default -> OTHERS;
        };
    }

    /// Returns the maximum time that the request is expected to wait, in milliseconds, or 0 if the
    /// response should be immediate.
    static int expectedWaitMs(Message request) {
        if (request instanceof FetchRequest fetch) {
            return fetch.maxWaitMs();
        }
        if (request instanceof ShareFetchRequest fetch) {
            return fetch.maxWaitMs();
        }
        boolean waitsForMembers =
                request instanceof JoinGroupRequest || request instanceof SyncGroupRequest;
        return waitsForMembers ? UNBOUNDED_MS : 0;
    }
}
