package dev.odradek.compat.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// A change to the directory of a partition while its node is stopped.
enum Mishap {
    NONE,
    OLDEST_LOG_FILES_DELETED,
    OLDEST_LOG_FILE_EMPTIED,
    OLDEST_SEGMENTS_DELETED,
    INDEXES_DELETED,
    INDEXES_EMPTIED,
    SNAPSHOTS_DELETED,
    ONLY_LOG_FILES_KEPT,
    EPOCHS_DELETED,
    TOPIC_ID_DELETED,
    COPIED_IN_TWO_PASSES,
    RESTORED_FROM_OLDER_COPY,
    MOVED_TO_OTHER_DISK,
    ACTIVE_SEGMENT_DELETED,
    ACTIVE_LOG_FILE_EMPTIED,
    MIDDLE_LOG_FILE_DELETED,
    MIDDLE_LOG_FILE_EMPTIED,
    MIDDLE_SEGMENT_DELETED;

    /// The permitted difference, as `damage.md` states it: Kafka silently skips records that are
    /// missing in the middle of a log, and Odradek may wait for an operator's command.
    boolean mayStopConsumers() {
        return name().startsWith("MIDDLE_");
    }

    /// @param older a copy of the directory that was taken while the node ran
    void inflict(Path directory, Path older, Path otherDisk, RandomGenerator random) {
        List<String> segments =
                Folders.files(directory).stream()
                        .map(file -> file.getFileName().toString())
                        .filter(name -> name.endsWith(".log"))
                        .map(name -> name.replace(".log", ""))
                        .sorted()
                        .toList();
        assertThat(segments).as("the segments of %s", directory).hasSizeGreaterThan(2);
        int index = random.nextInt(1, segments.size() - 1);
        String middle = segments.get(index);
        String oldest = String.join(" ", segments.subList(0, index));
        String script =
                switch (this) {
                    case NONE -> "true";
                    case OLDEST_LOG_FILES_DELETED ->
                            "for s in %s; do rm $s.log; done".formatted(oldest);
                    case OLDEST_LOG_FILE_EMPTIED -> ": >%s.log".formatted(segments.getFirst());
                    case OLDEST_SEGMENTS_DELETED ->
                            "for s in %s; do rm $s.*; done".formatted(oldest);
                    case INDEXES_DELETED -> "rm -f *.index *.timeindex";
                    case INDEXES_EMPTIED -> "truncate -cs 0 *.index *.timeindex";
                    case SNAPSHOTS_DELETED -> "rm -f *.snapshot";
                    case ONLY_LOG_FILES_KEPT -> "rm -f *index *.snapshot *-checkpoint .odradek-*";
                    case EPOCHS_DELETED -> "rm -f leader-epoch-checkpoint";
                    case TOPIC_ID_DELETED -> "rm partition.metadata";
                    case COPIED_IN_TWO_PASSES -> "cp -a . \"$1\"; cp -a \"$1\"/. .";
                    case RESTORED_FROM_OLDER_COPY -> "find . -type f -delete; cp -a \"$1\"/. .";
                    case MOVED_TO_OTHER_DISK -> "cp -a \"$PWD\" \"$2\"; rm -r \"$PWD\"";
                    case ACTIVE_SEGMENT_DELETED -> "rm %s.*".formatted(segments.getLast());
                    case ACTIVE_LOG_FILE_EMPTIED -> ": >%s.log".formatted(segments.getLast());
                    case MIDDLE_LOG_FILE_DELETED -> "rm %s.log".formatted(middle);
                    case MIDDLE_LOG_FILE_EMPTIED -> ": >%s.log".formatted(middle);
                    case MIDDLE_SEGMENT_DELETED -> "rm %s.*".formatted(middle);
                };
        shell(directory, script, older, otherDisk);
    }

    static void shell(Path directory, String script, Path... arguments) {
        var command =
                new ArrayList<>(
                        List.of("bash", "-ec", "cd \"$0\"; " + script, directory.toString()));
        Stream.of(arguments).map(Path::toString).forEach(command::add);
        Child.Ended ended = Child.run(Home.work().resolve("mishap"), Map.of(), command);
        assertThat(ended.status()).as(ended::toString).isZero();
    }
}
