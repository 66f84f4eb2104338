package dev.odradek.broker.mirror.compare;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.mirror.compare.StoredBatch.Entry;
import dev.odradek.broker.mirror.compare.StoredBatch.Type;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Compares random histories in which both clusters compact on their own.
class IndependentCompactionTest {
    private static final int FIRST_SEED = Integer.getInteger("seed", 0);
    private static final int SEEDS = Integer.getInteger("seeds", 300);

    @Test
    void findsNoFailureInACorrectMirrorOfABusySource() {
        forEachSeed(history -> {
            history.source.beforeFetch = history::maybeStep;
            history.target.beforeFetch = history::maybeStep;

            history.compare(history.random.nextBoolean());

            assertThat(history.findings).noneMatch(each -> each.verdict().isFailure());
        });
    }

    @Test
    void findsExactlyTheLatestRecordThatTheCopyLacks() {
        forEachSeed(history -> {
            Entry lost = history.finishAndPickLiveRecord();
            history.copy.remove(lost.offset());

            assertThat(history.compare())
                    .containsExactly("difference missing-records [" + lost.offset() + "]");
        });
    }

    @Test
    void findsExactlyTheKeyWhoseTombstoneTheCopyHasMissed() {
        forEachSeed(history -> {
            Entry deleted = history.finishAndPickLiveRecord();
            long tombstone = history.original.append(requireNonNull(deleted.key())).first;
            history.mirrored("end=2");
            history.copy.remove(tombstone);
            history.compact(history.original);
            history.compact(history.copy);

            assertThat(history.compare())
                    .containsExactly("difference deleted-keys [" + deleted.offset() + "]");
        });
    }

    private static void forEachSeed(Consumer<History> test) {
        for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            try {
                test.accept(new History(seed));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("Seed " + seed + " fails: " + e, e);
            }
        }
    }

    private static final class History extends MirroredPair {
        final SplittableRandom random;
        private final int keys;

        History(int seed) {
            random = new SplittableRandom(seed);
            keys = random.nextInt(2, 30);
            keysMax = random.nextBoolean() ? 1_000 : random.nextInt(2, 20);
            source.batchesPerFetch = random.nextInt(2, 12);
            target.batchesPerFetch = random.nextInt(2, 12);
            makeCompacted();
            for (int i = random.nextInt(20, 200); i > 0; i--) {
                step();
            }
        }

        void maybeStep() {
            if (random.nextInt(3) == 0) {
                step();
            }
        }

        private void step() {
            switch (random.nextInt(20)) {
                case 0 -> compact(original);
                case 1 -> compact(copy);
                case 2, 3, 4 -> copy.copy(original);
                case 5, 6, 7 -> endTransaction(random.nextInt(3));
                case 8, 9, 10, 11 -> original.appendAs(random.nextInt(3), records());
                case 12 -> {
                    long deletable = Math.min(copy.end, original.lastStable());
                    original.start = Math.min(deletable, original.start + random.nextInt(4));
                }
                default -> original.append(records());
            }
        }

        private String[] records() {
            return Stream.generate(
                            () -> random.nextInt(keys) + (random.nextInt(4) == 0 ? "" : "=v"))
                    .limit(random.nextInt(1, 5))
                    .toArray(String[]::new);
        }

        private void endTransaction(long producer) {
            original.control(random.nextInt(3) == 0 ? Type.ABORT : Type.COMMIT, producer);
        }

        /// A copier is correct only if it sees each tombstone and marker before that expires.
        void compact(StoredLog log) {
            log.compact(random.nextLong(log.end + 1), random.nextLong(copy.end + 1));
        }

        Entry finishAndPickLiveRecord() {
            original.openTransactions().keySet().forEach(this::endTransaction);
            original.append("live=1");
            mirrored("end=1");
            compact(original);
            compact(copy);
            List<Entry> live =
                    original.latest(original.end - 1).values().stream()
                            .filter(each -> each.value() != null && each.offset() >= original.start)
                            .toList();
            return live.get(random.nextInt(live.size()));
        }
    }
}
