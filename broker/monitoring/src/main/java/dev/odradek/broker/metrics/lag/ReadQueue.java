package dev.odradek.broker.metrics.lag;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.Clock;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The searches that wait for one source, which gets one request at a time. If the budget or a
/// quota is exhausted, the waiting searches are dropped, and the next lookup resumes them.
@OwnedBy("the queue of ConsumerLags")
final class ReadQueue {
    /// Bounds the work for one request if many searches are in the same partition.
    private static final int CANDIDATES_MAX = 4_096;

    private final ReadSource source;
    private final LagReadBudget budget;
    private final Set<UnreadRecordSearch> waiting = new LinkedHashSet<>();
    private @Nullable Request inFlight;
    private long throttledUntilMs = Long.MIN_VALUE;

    /// A search as it was when its read was sent.
    private record Member(UnreadRecordSearch search, long offset, ReadableRange range) {}

    /// @param members for each read, the searches that its offsets belong to
    private record Request(List<RecordRead> reads, List<List<Member>> members, long sentMs) {}

    ReadQueue(ReadSource source, LagReadBudget budget) {
        this.source = source;
        this.budget = budget;
    }

    ReadSource source() {
        return source;
    }

    /// Whether the request in flight is so old that lookups should not wait for this source.
    boolean isOverdue(long nowMs) {
        return inFlight != null && nowMs - inFlight.sentMs() >= ConsumerLags.WAIT_MS;
    }

    void add(UnreadRecordSearch search) {
        waiting.add(search);
        search.queue = this;
    }

    void remove(UnreadRecordSearch search) {
        waiting.remove(search);
        search.queue = null;
    }

    /// Returns the reads of the next request, which is then in flight; empty if none is due.
    List<RecordRead> nextRequest(Clock clock) {
        if (inFlight != null || waiting.isEmpty()) {
            return List.of();
        }
        long nowMs = clock.monotonicMs();
        if (nowMs < throttledUntilMs || !budget.isAvailable(clock.nanoTime())) {
            List.copyOf(waiting).forEach(this::remove);
            return List.of();
        }
        var request = new Request(new ArrayList<>(), new ArrayList<>(), nowMs);
        for (List<Member> members : select()) {
            UnreadRecordSearch first = members.getFirst().search();
            members.sort(Comparator.comparingLong(Member::offset));
            List<Long> offsets = members.stream().map(Member::offset).toList();
            request.reads().add(new RecordRead(first.route(), offsets, first.readBytes()));
            request.members().add(members);
        }
        inFlight = request;
        return request.reads();
    }

    /// Selects the first waiting search of each partition while the request has room. Searches at
    /// later offsets join it, because its bytes may reach them.
    private Collection<List<Member>> select() {
        var byPartition = new LinkedHashMap<TopicPartition, List<Member>>();
        int bytesLeft = UnreadRecordSearch.READ_BYTES_MAX;
        int candidates = 0;
        for (UnreadRecordSearch search : waiting) {
            var member = new Member(search, search.nextOffset(), search.range());
            List<Member> members = byPartition.get(search.route().id());
            if (members == null) {
                bytesLeft -= search.readBytes();
                if (bytesLeft < 0 || byPartition.size() == budget.readsPerRequest()) {
                    break;
                }
                byPartition.put(search.route().id(), new ArrayList<>(List.of(member)));
            } else if (member.offset() >= members.getFirst().offset()
                    && isSameLog(search.route(), members.getFirst().search().route())) {
                members.add(member);
            }
            if (++candidates == CANDIDATES_MAX) {
                break;
            }
        }
        return byPartition.values();
    }

    /// Whether two routes to a partition have the same records, which a shared read requires.
    private static boolean isSameLog(PartitionRoute one, PartitionRoute other) {
        return one.topicId().equals(other.topicId()) && one.leaderEpoch() == other.leaderEpoch();
    }

    /// Applies the response to the request in flight.
    ///
    /// @return the searches that have left this queue but need another read
    List<UnreadRecordSearch> onResponse(LagSources.Response response, Clock clock) {
        Request request = Objects.requireNonNull(inFlight);
        inFlight = null;
        long nowMs = clock.monotonicMs();
        throttledUntilMs = nowMs + response.throttleMs();
        budget.charge(request.reads().size(), response.sizeBytes(), clock.nanoTime());
        var unfinished = new ArrayList<UnreadRecordSearch>();
        for (int read = 0; read < request.reads().size(); read++) {
            List<Member> members = request.members().get(read);
            for (int i = 0; i < members.size(); i++) {
                Member member = members.get(i);
                UnreadRecordSearch search = member.search();
                ScanResult result = response.results().get(read).get(i);
                boolean isReached = !(result instanceof ScanResult.NotReached);
                if (search.nextOffset() != member.offset() || (i > 0 && !isReached)) {
                    continue;
                }
                search.onResult(result, member.range(), read == 0, nowMs);
                // A search that only needs a larger read keeps its place.
                ReadQueue queue = search.queue;
                if (queue != null && (isReached || !search.needsRead(nowMs))) {
                    queue.remove(search);
                    unfinished.add(search);
                }
            }
        }
        unfinished.removeIf(search -> !search.needsRead(nowMs));
        return unfinished;
    }
}
