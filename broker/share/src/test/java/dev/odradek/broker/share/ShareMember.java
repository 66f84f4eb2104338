package dev.odradek.broker.share;

import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.ScriptedAdmission;
import dev.odradek.log.ReleasableRecords;
import dev.odradek.wire.message.ShareAcknowledgeRequest;
import dev.odradek.wire.message.ShareAcknowledgeResponse;
import dev.odradek.wire.message.ShareFetchRequest;
import dev.odradek.wire.message.ShareFetchResponse;
import dev.odradek.wire.message.ShareFetchResponse.PartitionData;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A member of the share group `g` that reads one partition over its own connection.
final class ShareMember {
    static final String GROUP = "g";

    final ScriptedAdmission quota = new ScriptedAdmission();

    private final String id;
    private final ShareFetchService service;
    private final TaskQueue loop;
    private final ConnectionState connection;
    private FetchAuthorization authorization = FetchAuthorization.ALLOW_ALL;
    private int epoch;

    /// Holds the response to a request once it arrives.
    static final class Pending<T> {
        private @Nullable T response;
        private Consumer<T> then = _ -> {};

        /// Sets the callback for the response. Must be called before the response arrives.
        void then(Consumer<T> callback) {
            then = callback;
        }

        boolean isDone() {
            return response != null;
        }

        T response() {
            if (response == null) {
                throw new AssertionError("no response yet");
            }
            return response;
        }

        private void complete(T given) {
            if (response != null) {
                throw new AssertionError("received a second response");
            }
            response = given;
            then.accept(given);
        }
    }

    ShareMember(String id, ShareFetchService service, TaskQueue loop) {
        this.id = id;
        this.service = service;
        this.loop = loop;
        this.connection =
                new ConnectionState(
                        id, "CLIENTS", ListenerRole.BROKER, InetAddress.getLoopbackAddress(), loop);
    }

    /// Sets the authorization for the member's requests.
    ShareMember with(FetchAuthorization given) {
        authorization = given;
        return this;
    }

    /// Sets the session epoch of the next request.
    ShareMember atEpoch(int next) {
        epoch = next;
        return this;
    }

    String id() {
        return id;
    }

    static ShareFetchRequest fetchRequest(int recordsMax, int waitMs) {
        return new ShareFetchRequest()
                .maxRecords(recordsMax)
                .batchSize(recordsMax)
                .maxBytes(1_000_000)
                .minBytes(1)
                .maxWaitMs(waitMs);
    }

    static ShareFetchRequest.AcknowledgementBatch batch(long first, long last, int... types) {
        var batch =
                new ShareFetchRequest.AcknowledgementBatch().firstOffset(first).lastOffset(last);
        for (int type : types) {
            batch.acknowledgeTypes().add((byte) type);
        }
        return batch;
    }

    /// Sends a fetch for partition 0 in the member's session.
    Pending<ShareFetchResponse> fetch(
            ShareFetchRequest request, ShareFetchRequest.AcknowledgementBatch... batches) {
        var partition = new ShareFetchRequest.FetchPartition().partitionIndex(0);
        partition.acknowledgementBatches().addAll(List.of(batches));
        var topic = new ShareFetchRequest.FetchTopic().topicId(TOPIC_ID);
        topic.partitions().add(partition);
        if (epoch == 0 || batches.length > 0) {
            request.topics().add(topic);
        }
        request.shareSessionEpoch(epoch++);
        var pending = new Pending<ShareFetchResponse>();
        loop.execute(() ->
                service.fetch(
                        context(),
                        request,
                        GROUP,
                        id,
                        authorization,
                        response -> {
                            release(response);
                            pending.complete(response);
                        }));
        return pending;
    }

    Pending<ShareAcknowledgeResponse> acknowledge(long first, long last, int... types) {
        var batch =
                new ShareAcknowledgeRequest.AcknowledgementBatch()
                        .firstOffset(first)
                        .lastOffset(last);
        for (int type : types) {
            batch.acknowledgeTypes().add((byte) type);
        }
        var partition = new ShareAcknowledgeRequest.AcknowledgePartition().partitionIndex(0);
        partition.acknowledgementBatches().add(batch);
        var topic = new ShareAcknowledgeRequest.AcknowledgeTopic().topicId(TOPIC_ID);
        topic.partitions().add(partition);
        var request =
                new ShareAcknowledgeRequest()
                        .shareSessionEpoch(epoch++)
                        .isRenewAck(batch.acknowledgeTypes().contains(Acknowledgement.RENEW));
        request.topics().add(topic);
        var pending = new Pending<ShareAcknowledgeResponse>();
        loop.execute(() ->
                service.acknowledge(
                        context(), request, GROUP, id, authorization, pending::complete));
        return pending;
    }

    /// Closes the member's connection.
    void disconnect() {
        loop.execute(connection::closed);
    }

    private RequestContext context() {
        return new RequestContext((short) 2, 1, id, 0, connection).admittedBy(quota);
    }

    /// Releases the records, as the network layer does after sending them.
    private static void release(ShareFetchResponse response) {
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                if (partition.records() instanceof ReleasableRecords records) {
                    records.release();
                }
            }
        }
    }

    /// Returns the partition data of a response, or empty data if there is none.
    static PartitionData data(ShareFetchResponse response) {
        return response.responses().isEmpty()
                ? new PartitionData()
                : response.responses().getFirst().partitions().getFirst();
    }

    /// Returns the acquired records as `first-last/delivery count`.
    static List<String> acquired(ShareFetchResponse response) {
        var acquired = new ArrayList<String>();
        for (var each : data(response).acquiredRecords()) {
            acquired.add(each.firstOffset() + "-" + each.lastOffset() + "/" + each.deliveryCount());
        }
        return acquired;
    }
}
