package dev.odradek.broker.mirror.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.groups.Committed;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.MirrorNote;
import dev.odradek.wire.OffsetOrigin;
import dev.odradek.wire.TopicPartition;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComparedGroupsTest extends MirroredPair {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private static void commit(StoredCluster cluster, String group, long offset) {
        cluster.groups.put(group, Map.of(ORDERS, new Committed(offset, "", -1)));
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    copying,  5,  5, ''
                    copying,  5,  4, lag group-offsets
                    copying,  5, -1, lag group-offsets
                    copying,  5,  6, difference group-offsets
                    copying, -1,  5, difference group-offsets
                    closing,  5,  4, difference group-offsets
                    stopped,  5,  4, difference group-offsets
                    stopped,  5, -1, difference group-offsets
                    stopped,  5,  6, note group-offsets
                    stopped, -1,  5, ''
                    """)
    void comparesOffsetsInBothDirections(
            String stage, long inSource, long inTarget, String expected) {
        if (stage.equals("stopped")) {
            stopMirror();
        } else if (stage.equals("closing")) {
            setState(mirror.closing());
        }
        if (inSource >= 0) {
            commit(source, "billing", inSource);
        }
        if (inTarget >= 0) {
            commit(target, "billing", inTarget);
        }

        assertThat(String.join("", compare())).isEqualTo(expected);
        assertThat(total.groups()).isEqualTo(1);
    }

    @Test
    void aRewindIsLagUntilTheStop() {
        commit(source, "billing", 5);
        target.groups.put("billing", Map.of(ORDERS, new Committed(6, "", -1, OffsetOrigin.COPY)));
        assertThat(compare()).containsExactly("lag group-offsets");
        stopMirror();
        assertThat(compare()).contains("difference group-offsets");
    }

    @Test
    void namesThePartitionAndBothOffsets() {
        commit(source, "billing", 5);
        commit(target, "billing", 6);

        compare();

        assertThat(messages())
                .containsExactly(
                        "Group billing would skip records on the target, in 1 partition. In orders-0 it has offset 6 on the target, and offset 5 on the source. Correct that on the target, or leave it out with --exclude-groups");
    }

    @Test
    void detectsOtherMetadataButNotAnotherEpoch() {
        source.groups.put("same", Map.of(ORDERS, new Committed(5, "note", 7)));
        target.groups.put("same", Map.of(ORDERS, new Committed(5, "note", -1)));
        source.groups.put("other", Map.of(ORDERS, new Committed(5, "note", 7)));
        commit(target, "other", 5);

        assertThat(compare()).containsExactly("difference group-metadata");
        assertThat(findings.getFirst().subject().name()).isEqualTo("other");
        assertThat(messages().getFirst())
                .contains("metadata '' on the target", "metadata 'note' on the source");
    }

    @Test
    void acceptsAGroupThatTheSourceOmitsForAMoment() {
        commit(target, "billing", 5);
        loop.schedule(3_000, () -> commit(source, "billing", 5));

        assertThat(compare()).isEmpty();
    }

    @Test
    void keepsADifferenceOfAGroupThatTheSourceOmitsForAMoment() {
        stopMirror();
        commit(source, "billing", 5);
        loop.schedule(2_500, source.groups::clear);
        loop.schedule(4_500, () -> commit(source, "billing", 5));

        assertThat(compare()).containsExactly("difference group-offsets");
    }

    @Test
    void doesNotVouchForADifferingGroupThatDisappears() {
        commit(target, "billing", 5);
        loop.schedule(2_500, target.groups::clear);

        assertThat(compare()).containsExactly("unverified group-offsets");
        assertThat(messages().getFirst()).contains("on the target: It is no longer listed");
    }

    @Test
    void ignoresOtherTopicsAndGroups() {
        target.groups.put(
                "billing", Map.of(new TopicPartition("other", 0), new Committed(1, "", -1)));
        commit(target, "audit", 5);
        groups = Selection.of("billing");

        assertThat(compare()).isEmpty();
        assertThat(total.groups()).isZero();
    }

    @Test
    void comparesShareGroupsOnceTheStopHasCopiedThem() {
        source.shareGroups.add("workers");
        target.shareGroups.add("workers");
        commit(source, "workers", 5);
        assertThat(compare()).containsExactly("note share-group");
        assertThat(messages().getFirst()).endsWith("only a planned stop copies");

        stopMirror();
        assertThat(compare()).containsExactly("difference group-offsets");

        commit(target, "workers", 5);
        assertThat(compare()).isEmpty();
    }

    @Test
    void ignoresTheGroupsThatHoldNotes() {
        commit(source, MirrorNote.STOP.groupId(), 5);
        commit(target, MirrorNote.OFFSETS_COPY.groupId(), 5);
        target.groupError = ErrorCode.GROUP_AUTHORIZATION_FAILED;

        assertThat(compare()).isEmpty();
    }

    @Test
    void reportsItemsThatMatchNothing() {
        commit(source, "billing", 5);
        commit(target, "billing", 5);
        groups = Selection.of("billing,adit");

        assertThat(compare()).containsExactly("unverified selection");
        assertThat(messages().getFirst()).startsWith("Group adit matches nothing");
    }

    @Test
    void reportsOffsetsThatCannotBeRead() {
        commit(source, "billing", 5);
        commit(target, "billing", 5);
        source.groupError = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
        target.groupError = ErrorCode.GROUP_AUTHORIZATION_FAILED;

        assertThat(compare())
                .containsExactly("unverified group-offsets", "unverified group-offsets");
    }

    @Test
    void comparesTheRecordsAlthoughACoordinatorIsUnreachable() {
        mirrored("a=1");
        source.unreachable.add(1);

        assertThat(compare()).containsExactly("unverified group-offsets");
        assertThat(total.equalRecords()).isEqualTo(1);
    }

    @Test
    void reportsGroupsWithoutACoordinator() {
        source.create(InternalTopics.GROUP_OFFSETS, 1).leader = -1;

        compare();

        assertThat(messages().getLast()).endsWith("__consumer_offsets-0 has no leader");
    }

    @Test
    void comparesTenThousandGroups() {
        for (int i = 0; i < 10_000; i++) {
            commit(source, "group" + i, 5);
            commit(target, "group" + i, i == 9_999 ? 6 : 5);
        }

        assertThat(compare()).containsExactly("difference group-offsets");
        assertThat(total.groups()).isEqualTo(10_000);
    }
}
