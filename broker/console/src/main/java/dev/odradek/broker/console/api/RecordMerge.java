package dev.odradek.broker.console.api;

import dev.odradek.broker.console.api.FetchedRecords.Item;
import dev.odradek.broker.console.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/// Merges the records of several partitions by timestamp, keeping each partition in offset order.
final class RecordMerge {
    private static final class Source {
        private final FetchedRecords read;
        private int shown;

        private Source(FetchedRecords read) {
            this.read = read;
        }

        private boolean hasNext() {
            return shown < read.items().size();
        }

        private Item next() {
            return read.items().get(shown);
        }
    }

    private final List<Source> sources;
    private final List<Item> merged = new ArrayList<>();

    private RecordMerge(Collection<FetchedRecords> reads) {
        this.sources = reads.stream().map(Source::new).toList();
    }

    /// Returns the first records and the offsets at which to continue.
    static JsonObject first(Collection<FetchedRecords> reads, int limit) {
        var merge = new RecordMerge(reads);
        merge.run(limit, true);
        return merge.response(merge.merged);
    }

    /// Returns the last records and the offsets at which to continue.
    static JsonObject last(Collection<FetchedRecords> reads, int limit) {
        var merge = new RecordMerge(reads);
        merge.run(Integer.MAX_VALUE, false);
        List<Item> all = merge.merged;
        return merge.response(all.subList(Math.max(0, all.size() - limit), all.size()));
    }

    /// @param inOrder whether to stop when a partition runs out of fetched records but has more in
    ///   its log. Its next record might be older than those of the other partitions
    private void run(int limit, boolean inOrder) {
        var byTime =
                new PriorityQueue<Source>(
                        Comparator.comparingLong((Source source) -> source.next().timestampMs())
                                .thenComparingInt(source -> source.read.partition()));
        sources.stream().filter(Source::hasNext).forEach(byTime::add);
        while (merged.size() < limit && !byTime.isEmpty()) {
            Source first = byTime.remove();
            merged.add(first.next());
            first.shown++;
            if (first.hasNext()) {
                byTime.add(first);
            } else if (inOrder && first.read.nextOffset() < first.read.end()) {
                return;
            }
        }
    }

    private JsonObject response(List<Item> items) {
        var next = new JsonObject();
        for (Source source : sources) {
            next.with(
                    String.valueOf(source.read.partition()),
                    source.hasNext() ? source.next().offset() : source.read.nextOffset());
        }
        return new JsonObject()
                .with("records", items.stream().map(Item::json).toList())
                .with("next", next);
    }
}
