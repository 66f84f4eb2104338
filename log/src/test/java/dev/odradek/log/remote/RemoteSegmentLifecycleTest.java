package dev.odradek.log.remote;

import static dev.odradek.log.remote.TestSegments.epochs;
import static dev.odradek.log.remote.TestSegments.of;
import static dev.odradek.log.remote.TestSegments.segment;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteSegmentLifecycleTest {
    private final RemoteSegment copy = segment(0, 9);

    private RemoteSegment copyIn(SegmentState state) {
        return copy.withState(state, 1, 0);
    }

    @ParameterizedTest
    @CsvSource({
        "COPY_STARTED, COPY_STARTED COPY_FINISHED DELETE_STARTED",
        "COPY_FINISHED, COPY_FINISHED DELETE_STARTED",
        "DELETE_STARTED, DELETE_STARTED DELETE_FINISHED",
        "DELETE_FINISHED, DELETE_FINISHED"
    })
    void stateOnlyRepeatsOrAdvances(SegmentState state, String successors) {
        assertThat(
                        Arrays.stream(SegmentState.values())
                                .filter(state::mayBecome)
                                .map(SegmentState::name)
                                .collect(Collectors.joining(" ")))
                .isEqualTo(successors);
    }

    @ParameterizedTest
    @CsvSource({
        "COPY_STARTED, COPY_STARTED, 0, false, 1",
        "COPY_STARTED, COPY_FINISHED, 0, true, 0",
        "COPY_STARTED, DELETE_STARTED, 0, true, 1",
        "COPY_FINISHED, COPY_FINISHED, 0, true, 0",
        "COPY_FINISHED, DELETE_STARTED, 10, true, 1",
        "COPY_FINISHED, DELETE_FINISHED, 10, true, 0",
        "DELETE_STARTED, DELETE_FINISHED, 0, true, 0"
    })
    void recordsCountAsDeletedOnlyIfTheirCopyHadFinished(
            SegmentState from,
            SegmentState to,
            long deletedUntil,
            boolean hasHistory,
            int unfinished) {
        RemoteSegments segments = of(copyIn(from), copyIn(to));

        assertThat(segments.deletedUntil()).isEqualTo(deletedUntil);
        assertThat(segments.hasHistory()).isEqualTo(hasHistory);
        assertThat(segments.unfinished()).hasSize(unfinished);
        assertThat(segments.stateOf(copy))
                .isEqualTo(to == SegmentState.DELETE_FINISHED ? null : to);
    }

    @Test
    void forgottenSegmentDoesNotCountAsDeleted() {
        RemoteSegments segments = of(copy).without(copy.id());

        assertThat(segments.all()).isEmpty();
        assertThat(segments.deletedUntil()).isZero();
        assertThat(segments.without(copy.id())).isSameAs(segments);
    }

    @Test
    void loadedSegmentsAreSearchedOnlyIfTheirCopyHasFinished() {
        RemoteSegment started = segment(10, 29).withState(SegmentState.COPY_STARTED, 1, 0);

        RemoteSegments segments = RemoteSegments.of(List.of(started, copy));

        assertThat(segments.all()).containsExactly(copy, started);
        assertThat(segments.unfinished()).containsExactly(started);
        assertThat(segments.sizeBytes()).isEqualTo(10);
        assertThat(segments.from(0, epochs(0))).containsExactly(new CountedSegment(copy, 9));
    }

    @Test
    void customMetadataIsComparedByContent() {
        RemoteSegment tagged = copy.withCustomMetadata(new CustomMetadata(new byte[] {1}));

        assertThat(tagged)
                .isEqualTo(copy.withCustomMetadata(new CustomMetadata(new byte[] {1})))
                .isNotEqualTo(copy.withCustomMetadata(new CustomMetadata(new byte[] {2})))
                .isNotEqualTo(copy);
    }

    @Test
    void historyOutlastsLaterCopiesThatHaveOnlyStarted() {
        RemoteSegment started = segment(10, 19).withState(SegmentState.COPY_STARTED, 1, 0);

        assertThat(of(copy, started).hasHistory()).isTrue();
    }
}
