package dev.odradek.broker.simulation.workload.group;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.peer.PeerOutcome.Responded;
import dev.odradek.broker.share.ShareHistory;
import dev.odradek.broker.share.ShareHistory.Exchange;
import dev.odradek.broker.share.ShareHistory.ShareInvariant;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.node.ClusterState;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ShareAcknowledgeRequest;
import dev.odradek.wire.message.ShareAcknowledgeResponse;
import dev.odradek.wire.message.ShareFetchRequest;
import dev.odradek.wire.message.ShareFetchResponse;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordCursor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/// The share session of a share group member with one broker. It fetches, processes and
/// acknowledges records, one request at a time.
final class ShareFetcher {
    private static final int FIRST = 0;
    private static final int LAST = -1;
    private static final int WAIT_MS = 500;
    private static final long WORK_MS_MAX = 300;
    private static final int RECORDS_MAX = 40;
    private static final int BYTES_MAX = 256 * 1024;

    private static final byte GAP = 0;
    private static final byte ACCEPT = 1;
    private static final byte RELEASE = 2;
    private static final byte REJECT = 3;
    private static final byte RENEW = 4;

    private final ShareMembership membership;
    private final GroupMember member;
    private final ClusterClient client;
    private final PeerAddress broker;
    private final ShareGroupHistory history;
    private final SplittableRandom random;
    private final RecordCursor cursor = new RecordCursor(BYTES_MAX);

    /// The partitions in the session.
    private final Set<TopicPartition> read = new TreeSet<>();

    private final List<AcquiredRange> held = new ArrayList<>();
    private Object session = new Object();
    private int epoch = FIRST;

    /// A range of records that the member has acquired.
    private record AcquiredRange(TopicPartition partition, long first, long last, int deliveries) {}

    /// The acknowledgment of a range of records.
    private record Acknowledgment(AcquiredRange records, byte type) {}

    ShareFetcher(
            ShareMembership membership,
            GroupMember member,
            ClusterClient client,
            PeerAddress broker,
            ShareGroupHistory history,
            SplittableRandom random) {
        this.membership = membership;
        this.member = member;
        this.client = client;
        this.broker = broker;
        this.history = history;
        this.random = random;
    }

    /// Sends the next request. Its response schedules the one after it.
    void next() {
        Set<TopicPartition> wanted = membership.assigned(broker);
        if (wanted.isEmpty() && read.isEmpty() && held.isEmpty()) {
            later(WAIT_MS);
            return;
        }
        Map<TopicPartition, List<Acknowledgment>> acknowledgments =
                epoch == FIRST ? Map.of() : acknowledgments();
        if (!acknowledgments.isEmpty() && random.nextBoolean()) {
            new Request(acknowledgments).acknowledge(nextEpoch());
        } else {
            new Request(acknowledgments).fetch(wanted);
        }
    }

    private void later(long delayMs) {
        member.schedule(delayMs, this::next);
    }

    /// Closes the session on a clean shutdown. The remaining records are acknowledged or released.
    void leave() {
        if (epoch != FIRST) {
            new Request(acknowledgments()).acknowledge(LAST);
        }
    }

    private int nextEpoch() {
        return epoch++;
    }

    /// Chooses the acknowledgments to send now, in offset order. Some records are never
    /// acknowledged.
    private Map<TopicPartition, List<Acknowledgment>> acknowledgments() {
        var acknowledgments = new TreeMap<TopicPartition, List<Acknowledgment>>();
        held.sort((a, b) -> Long.compare(a.first, b.first));
        for (AcquiredRange each : List.copyOf(held)) {
            int chance = history.isCalm() ? Integer.MAX_VALUE : random.nextInt(20);
            if (chance < 2) {
                continue;
            }
            byte type =
                    switch (chance) {
                        case 2, 3, 4 -> RELEASE;
                        case 5 -> REJECT;
                        case 6 -> RENEW;
                        default -> ACCEPT;
                    };
            if (type != RENEW) {
                held.remove(each);
            }
            if (chance != 7) {
                acknowledgments
                        .computeIfAbsent(each.partition, _ -> new ArrayList<>())
                        .add(new Acknowledgment(each, type));
            }
        }
        return acknowledgments;
    }

    /// An application cannot reject a transaction marker, which its consumer acknowledges as a gap.
    private List<Byte> typesOf(Acknowledgment some) {
        ShareOutcomes outcomes = history.outcomes(some.records.partition);
        List<Byte> types =
                LongStream.rangeClosed(some.records.first, some.records.last)
                        .mapToObj(offset ->
                                some.type == REJECT && outcomes.isMarker(offset) ? GAP : some.type)
                        .toList();
        return types.contains(GAP) ? types : List.of(some.type);
    }

    /// Makes the next request open a new session. The old session is left to the broker.
    private void resetSession() {
        read.forEach(partition -> history.of(partition).sessionEnded(session));
        read.clear();
        session = new Object();
        epoch = FIRST;
        client.refresh();
        later(ClusterClient.BACKOFF_MS);
    }

    /// One request and the handling of its response.
    private final class Request {
        private final Map<TopicPartition, List<Acknowledgment>> acknowledgments;
        private final boolean renews;
        private final Object sentIn = session;
        private final long sentMs = member.nowMs();
        private final Map<TopicPartition, Integer> epochs = new HashMap<>();

        Request(Map<TopicPartition, List<Acknowledgment>> acknowledgments) {
            this.acknowledgments = acknowledgments;
            this.renews =
                    acknowledgments.values().stream()
                            .flatMap(List::stream)
                            .anyMatch(each -> each.type == RENEW);
            acknowledgments.forEach((partition, all) -> {
                note(partition);
                for (Acknowledgment each : all) {
                    if (each.type != RENEW) {
                        onSent(each.records, each.type);
                    }
                }
            });
        }

        private void onSent(AcquiredRange records, byte type) {
            history.of(records.partition).acknowledgementSent(session, records.first, records.last);
            if (type == ACCEPT) {
                history.outcomes(records.partition).acceptSent(records.first, records.last);
            } else if (type == REJECT) {
                history.outcomes(records.partition).rejectSent(records.first, records.last);
            }
        }

        private void note(TopicPartition partition) {
            epochs.computeIfAbsent(partition, _ -> history.leaders().epoch(broker, partition));
        }

        private Exchange exchange(TopicPartition partition) {
            int epochNow = history.leaders().epoch(broker, partition);
            return new Exchange(
                    sentIn,
                    sentMs,
                    member.nowMs(),
                    epochs.getOrDefault(partition, ClusterState.NOT_LEADER),
                    epochNow == ClusterState.NOT_LEADER ? Integer.MAX_VALUE : epochNow);
        }

        void fetch(Set<TopicPartition> wanted) {
            Set<TopicPartition> named = new TreeSet<>(wanted);
            named.removeAll(read);
            named.addAll(acknowledgments.keySet());
            Set<TopicPartition> forgotten = new TreeSet<>(read);
            forgotten.addAll(acknowledgments.keySet());
            forgotten.removeAll(wanted);
            read.addAll(wanted);
            read.forEach(this::note);
            var request =
                    new ShareFetchRequest()
                            .groupId(member.groupId())
                            .memberId(membership.memberId())
                            .shareSessionEpoch(nextEpoch())
                            .isRenewAck(renews)
                            .shareAcquireMode((byte) random.nextInt(2));
            if (!renews) {
                request.maxWaitMs(WAIT_MS)
                        .minBytes(1)
                        .maxBytes(BYTES_MAX)
                        .maxRecords(1 + random.nextInt(RECORDS_MAX))
                        .batchSize(1 + random.nextInt(RECORDS_MAX));
            }
            for (TopicPartition each : named) {
                var partition =
                        new ShareFetchRequest.FetchPartition().partitionIndex(each.partition());
                for (Acknowledgment some : acknowledgments.getOrDefault(each, List.of())) {
                    partition
                            .acknowledgementBatches()
                            .add(
                                    new ShareFetchRequest.AcknowledgementBatch()
                                            .firstOffset(some.records.first)
                                            .lastOffset(some.records.last)
                                            .acknowledgeTypes(typesOf(some)));
                }
                request.topics()
                        .add(
                                new ShareFetchRequest.FetchTopic()
                                        .topicId(client.topicId(each.topic()))
                                        .partitions(List.of(partition)));
            }
            for (TopicPartition each : forgotten) {
                request.forgottenTopicsData()
                        .add(
                                new ShareFetchRequest.ForgottenTopic()
                                        .topicId(client.topicId(each.topic()))
                                        .partitions(List.of(each.partition())));
            }
            client.send(broker, Apis.SHARE_FETCH, _ -> request, this::onFetched);
            read.retainAll(wanted);
        }

        private void onFetched(PeerOutcome<ShareFetchResponse> outcome) {
            if (!(outcome instanceof Responded<ShareFetchResponse>(var response, _))) {
                epochs.keySet().forEach(partition -> history.of(partition).lost(member.nowMs()));
                onLost();
                return;
            }
            if (resetIfRejected(response.errorCode())) {
                return;
            }
            var errors = new HashMap<TopicPartition, ErrorCode>();
            boolean isStale = false;
            for (var topic : response.responses()) {
                String name = membership.nameOf(topic.topicId());
                for (var data : topic.partitions()) {
                    var partition = new TopicPartition(name, data.partitionIndex());
                    errors.put(partition, ErrorCode.of(data.acknowledgeErrorCode()));
                    isStale |= data.errorCode() != ErrorCode.NONE.code();
                    if (data.errorCode() == ErrorCode.NONE.code()
                            && !acknowledgments.containsKey(partition)) {
                        var acquired = data.acquiredRecords();
                        history.onReady(
                                topic.topicId(),
                                partition,
                                acquired.isEmpty()
                                        ? Long.MAX_VALUE
                                        : acquired.getFirst().firstOffset());
                    }
                    take(partition, data);
                }
            }
            onResults(errors, isStale);
        }

        private void take(TopicPartition partition, ShareFetchResponse.PartitionData data) {
            Set<Long> values = new HashSet<>();
            if (data.records() instanceof BufferedRecords(var buffer)) {
                var scanner = new BatchScanner().over(buffer);
                while (scanner.next()) {
                    cursor.open(scanner.batch());
                    while (cursor.next()) {
                        values.add(cursor.offset());
                        if (scanner.batch().isControl()) {
                            history.outcomes(partition).markerAt(cursor.offset());
                        } else {
                            history.written()
                                    .read(
                                            partition,
                                            cursor.buffer().getLong(cursor.valueAt()),
                                            cursor.offset());
                        }
                    }
                }
            }
            ShareHistory shared = history.of(partition);
            Exchange by = exchange(partition);
            for (var each : data.acquiredRecords()) {
                long first = each.firstOffset();
                long last = each.lastOffset();
                for (long offset = first; offset <= last; offset++) {
                    ViolationException.check(
                            values.contains(offset),
                            ShareInvariant.NOTHING_SKIPPED,
                            "%s: record %d was acquired but is missing from the response",
                            shared,
                            offset);
                }
                shared.delivered(by, first, last, each.deliveryCount());
                history.outcomes(partition).delivered(first, last);
                // Splits the range, so that its parts can be acknowledged differently.
                long middle = random.nextLong(first, last + 1);
                held.add(new AcquiredRange(partition, first, middle, each.deliveryCount()));
                if (middle < last) {
                    held.add(new AcquiredRange(partition, middle + 1, last, each.deliveryCount()));
                }
            }
        }

        /// @param sessionEpoch the final epoch closes the session
        void acknowledge(int sessionEpoch) {
            var request =
                    new ShareAcknowledgeRequest()
                            .groupId(member.groupId())
                            .memberId(membership.memberId())
                            .shareSessionEpoch(sessionEpoch)
                            .isRenewAck(renews);
            acknowledgments.forEach((each, all) -> {
                var partition =
                        new ShareAcknowledgeRequest.AcknowledgePartition()
                                .partitionIndex(each.partition());
                for (Acknowledgment some : all) {
                    partition
                            .acknowledgementBatches()
                            .add(
                                    new ShareAcknowledgeRequest.AcknowledgementBatch()
                                            .firstOffset(some.records.first)
                                            .lastOffset(some.records.last)
                                            .acknowledgeTypes(typesOf(some)));
                }
                request.topics()
                        .add(
                                new ShareAcknowledgeRequest.AcknowledgeTopic()
                                        .topicId(client.topicId(each.topic()))
                                        .partitions(List.of(partition)));
            });
            if (sessionEpoch == LAST) {
                read.forEach(partition -> history.of(partition).sessionEnded(session));
            }
            client.send(broker, Apis.SHARE_ACKNOWLEDGE, _ -> request, this::onAcknowledged);
        }

        private void onAcknowledged(PeerOutcome<ShareAcknowledgeResponse> outcome) {
            if (!(outcome instanceof Responded<ShareAcknowledgeResponse>(var response, _))) {
                onLost();
                return;
            }
            if (resetIfRejected(response.errorCode())) {
                return;
            }
            var errors = new HashMap<TopicPartition, ErrorCode>();
            for (var topic : response.responses()) {
                String name = membership.nameOf(topic.topicId());
                for (var data : topic.partitions()) {
                    errors.put(
                            new TopicPartition(name, data.partitionIndex()),
                            ErrorCode.of(data.errorCode()));
                }
            }
            onResults(errors, false);
        }

        /// Resets the session and returns true if the broker no longer knows it or does not serve
        /// share groups yet.
        private boolean resetIfRejected(short error) {
            if (error == ErrorCode.NONE.code()) {
                return false;
            }
            resetSession();
            return true;
        }

        /// Handles a lost response. It is unknown whether the broker applied the acknowledgments.
        private void onLost() {
            acknowledgments.forEach((partition, all) ->
                    all.forEach(each -> onUnknown(history.of(partition), each)));
            resetSession();
        }

        private void onUnknown(ShareHistory shared, Acknowledgment each) {
            if (each.type == ACCEPT || each.type == REJECT) {
                shared.maybeSettled(each.records.first, each.records.last);
            }
        }

        /// @param isStale whether the client's metadata may name the wrong leaders
        private void onResults(Map<TopicPartition, ErrorCode> errors, boolean isStale) {
            read.forEach(partition -> history.of(partition).sessionContinued(sentIn, sentMs));
            acknowledgments.forEach((partition, all) -> {
                ShareHistory shared = history.of(partition);
                for (Acknowledgment each : all) {
                    switch (errors.getOrDefault(partition, ErrorCode.UNKNOWN_SERVER_ERROR)) {
                        case NONE -> onApplied(shared, exchange(partition), each);
                        case INVALID_RECORD_STATE, INVALID_REQUEST -> onNotApplied(each);
                        default -> onUnknown(shared, each);
                    }
                }
            });
            if (isStale) {
                client.refresh();
                later(ClusterClient.BACKOFF_MS);
            } else {
                later(history.isCalm() ? 1 : random.nextLong(1, WORK_MS_MAX));
            }
        }

        private void onNotApplied(Acknowledgment each) {
            AcquiredRange records = each.records;
            if (each.type == ACCEPT) {
                history.outcomes(records.partition).acceptFailed(records.first, records.last);
            }
        }

        private void onApplied(ShareHistory shared, Exchange by, Acknowledgment each) {
            AcquiredRange records = each.records;
            switch (each.type) {
                case ACCEPT, REJECT -> shared.settled(by, records.first, records.last);
                case RELEASE ->
                        shared.released(by, records.first, records.last, records.deliveries);
                default -> {}
            }
        }
    }
}
