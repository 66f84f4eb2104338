package dev.odradek.log.recover;

import static dev.odradek.log.PartitionImage.DIRECTORY;
import static dev.odradek.log.PartitionImage.atOffsets;
import static dev.odradek.log.PartitionImage.bytes;
import static dev.odradek.log.PartitionImage.words;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.PartitionImage;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.segment.SegmentFiles.Name;
import dev.odradek.log.segment.SegmentFiles.Suffix;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.NodeCrashed;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeftoverFilesTest {
    /// Creates segments at 0, 2 and 4 without indexes, and the named files. A `.log.swap` file has
    /// the offsets 1 and 3.
    private static PartitionImage directory(long seed, String names) throws IOException {
        var image = new PartitionImage(seed);
        image.write("0.log", atOffsets("0 1"));
        image.write("2.log", atOffsets("2 3"));
        image.write("4.log", atOffsets("4"));
        for (String name : words(names)) {
            image.write(name, atOffsets(name.endsWith(".log.swap") ? "1 3" : ""));
        }
        return image;
    }

    private static LeftoverFiles.RemainingFiles cleanUp(PartitionImage image) throws IOException {
        try {
            return new LeftoverFiles(image.disk(), DIRECTORY, Trust.FLUSHED).cleanUp();
        } finally {
            assertThat(image.sim.openFiles()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0.log.swap 0.index.cleaned,                  0.log 2.log 4.log,            0 1",
        "0.log.swap 2.log.cleaned,                    0.log 4.log,                  1 3",
        "0.log.swap 0.snapshot 2.index 2.snapshot,    0.log 0.snapshot 4.log,       1 3",
        "3.log.deleted 3.index 3.timeindex,           0.log 2.log 4.log,            0 1"
    })
    void powerCutAtAnyCallDoesNotChangeTheOutcome(String leftovers, String names, String offsets)
            throws IOException {
        PartitionImage undisturbed = directory(0, leftovers);
        long before = undisturbed.sim.calls();
        assertThat(cleanUp(undisturbed).fileNames())
                .isEqualTo(undisturbed.sim.peekNames(DIRECTORY));
        long calls = undisturbed.sim.calls() - before;

        var seeds = new Random(1);
        for (int run = 0; run < 16 * calls; run++) {
            PartitionImage image = directory(seeds.nextLong(), leftovers);
            image.sim.crashIn(1 + run % calls);
            assertThatThrownBy(() -> cleanUp(image)).isInstanceOf(NodeCrashed.class);
            image.sim.cutPower();

            cleanUp(image);

            assertThat(image.names("")).as("run %d", run).isEqualTo(words(names));
            assertThat(image.content("0.log")).isEqualTo(bytes(atOffsets(offsets)));
        }
    }

    @Test
    void completedSwapIsDurable() throws IOException {
        PartitionImage image = directory(0, "0.log.swap 0.index.swap 0.index 0.timeindex");

        assertThat(cleanUp(image).segments()).containsExactly(0L, 4L);

        assertThat(image.names("")).containsExactly("0.index", "0.log", "4.log");
        assertThat(image.unsynced()).isEmpty();
    }

    @Test
    void tidyDirectoryIsListedOnceAndNotSynced() throws IOException {
        PartitionImage image = directory(0, "0.index 2.snapshot 3.index 3.snapshot");
        long before = image.sim.calls();

        LeftoverFiles.RemainingFiles files = cleanUp(image);

        assertThat(image.sim.calls() - before).isOne();
        assertThat(files.segments()).containsExactly(0L, 2L, 4L);
        assertThat(files.snapshots()).containsExactly(2L, 3L);
        assertThat(files.orphans()).containsExactly(new Name(3, Kind.OFFSET_INDEX, Suffix.NONE));
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0,    0.log 2.log 4.log",
        "0, 0 3,  0.log 4.log",
        "0, 0 3!, 0.log 0.log.damaged 2.log.damaged 4.log",
        "0, 1 4,  0.log 0.log.damaged 2.log 4.log",
        "0, 1 0,  0.log 0.log.damaged 2.log 4.log",
        "2, 1,    0.log 2.log 2.log.damaged 4.log"
    })
    void damagedSwapKeepsTheSegmentsThatItReplaces(long baseOffset, String offsets, String names)
            throws IOException {
        PartitionImage image = directory(0, "");
        image.write(baseOffset + ".log.swap", atOffsets(offsets));

        cleanUp(image);

        assertThat(image.names("")).isEqualTo(words(names));
        assertThat(image.content(baseOffset + ".log")).isEqualTo(bytes(atOffsets(offsets)));
    }

    @Test
    void unreadableSwapReplacesNothing() throws IOException {
        PartitionImage image = directory(0, "0.log.swap");
        image.sim.fail(DiskCall.READ, _ -> true, 1, DiskError.INPUT_OUTPUT);

        assertThatThrownBy(() -> cleanUp(image)).isInstanceOf(IOException.class);

        assertThat(image.names("")).containsExactly("0.log", "0.log.swap", "2.log", "4.log");
    }

    @ParameterizedTest
    @CsvSource({"0.log, ''", "'', 1.index"})
    void indexOfAReplacedSegmentStaysAsEvidenceUnlessItIsTheOldest(String missing, String indexes)
            throws IOException {
        PartitionImage image = directory(0, "1.index 1.index.deleted 1.log.deleted");
        image.delete(missing);

        cleanUp(image);

        assertThat(image.names("index")).isEqualTo(words(indexes));
    }

    @ParameterizedTest
    @CsvSource({
        "'',                            true,  FLUSHED,    false",
        "5.log.deleted,                 false, CLEAN_STOP, true",
        "5.log.deleted 5.log.swap,      true,  FLUSHED,    false",
        "5.log.deleted 5.index.deleted, true,  FLUSHED,    true",
        "5.log.deleted 5.index.deleted, true,  CLEAN_STOP, false",
        "5.log.deleted 5.index.deleted, false, FLUSHED,    false"
    })
    void distinguishesAnInterruptedDeletionFromALoss(
            String others, boolean isOldest, Trust trust, boolean isBeingDeleted) {
        List<Name> names =
                words(others).stream()
                        .map(name -> requireNonNull(SegmentFiles.parse(name)))
                        .toList();
        var index = new Name(5, Kind.OFFSET_INDEX, Suffix.NONE);

        assertThat(LeftoverFiles.isBeingDeleted(index, isOldest, trust, names))
                .isEqualTo(isBeingDeleted);
    }
}
