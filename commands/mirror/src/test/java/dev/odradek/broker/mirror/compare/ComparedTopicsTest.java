package dev.odradek.broker.mirror.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import org.junit.jupiter.api.Test;

/// The identity, shape, offsets and configs of topics.
class ComparedTopicsTest extends MirroredPair {
    @Test
    void detectsATopicThatTheTargetLacks() {
        source.create("returns", 1);

        assertThat(compare()).containsExactly("difference topic");
        assertThat(messages().getFirst()).startsWith("Topic returns is missing on the target");
    }

    @Test
    void notesTopicsOfTheTargetsOwn() {
        target.create("local", 1);

        assertThat(compare()).containsExactly("note topic");
    }

    @Test
    void detectsADeletedSourceTopic() {
        source.topics.clear();

        assertThat(compare()).containsExactly("difference topic");
        assertThat(messages().getFirst()).contains("was deleted on the source");
    }

    @Test
    void detectsARecreatedSourceTopic() {
        sourceTopic.id = new Uuid(2, 2);

        assertThat(compare()).containsExactly("difference topic");
        assertThat(messages().getFirst()).contains("created again");
    }

    @Test
    void acceptsASourceWithoutTopicIds() {
        sourceTopic.id = Uuid.ZERO;

        assertThat(compare()).isEmpty();
    }

    @Test
    void detectsAMirrorOfAnotherCluster() {
        source.id = "third";

        assertThat(compare()).containsExactly("difference topic");
        assertThat(messages().getFirst()).endsWith("is a mirror of another cluster, old");
    }

    @Test
    void refusesToCompareAClusterWithItself() {
        source.id = target.id;

        assertThatThrownBy(this::compare).hasMessageContaining("are the same cluster");
    }

    @Test
    void detectsAnotherPartitionCount() {
        sourceTopic.logs.add(new StoredLog());

        assertThat(compare()).containsExactly("difference partition-count");
    }

    @Test
    void notesPartitionsThatWereAddedAfterAStop() {
        stopMirror();
        targetTopic.logs.add(new StoredLog());

        assertThat(compare()).containsExactly("note partition-count");
    }

    @Test
    void waitsForChangesThatTheCopierIsAboutToApply() {
        sourceTopic.logs.add(new StoredLog());
        sourceTopic.overrides.put("retention.ms", "5");
        loop.schedule(2_000, () -> targetTopic.logs.add(new StoredLog()));
        loop.schedule(4_000, () -> targetTopic.overrides.put("retention.ms", "5"));

        assertThat(compare()).isEmpty();
    }

    @Test
    void reportsPlainLagAsLag() {
        mirrored("a=1", "b=1");
        original.append("c=1", "d=1", "e=1");
        original.start = 1;

        assertThat(compare()).containsExactly("lag log-end", "lag log-start");
        assertThat(messages().getFirst())
                .isEqualTo("Topic orders is 3 offsets behind on the target, in 1 partition");
    }

    @Test
    void namesTheOffsetsThatTheSourceDeletedBeforeTheirCopy() {
        mirrored("a=1");
        original.append("b=1", "c=1");
        original.start = 3;

        compare();

        assertThat(messages().getFirst())
                .endsWith("apart from 2 offsets that the source has already deleted");
    }

    @Test
    void reportsTheLagOfAHaltedMirrorAsADifference() {
        mirrored("a=1");
        original.append("b=1", "c=1");
        setState(mirror.halted("a reason"));

        assertThat(compare()).containsExactly("note topic", "difference log-end [1 to 2]");
        assertThat(total.equalRecords()).isEqualTo(1);
    }

    @Test
    void detectsAStoppedTopicThatIsShorter() {
        original.append("a=1");
        stopMirror();

        assertThat(compare()).containsExactly("difference log-end [0]");
    }

    @Test
    void detectsAMirrorThatIsLongerThanItsSource() {
        copy.append("a=1");

        assertThat(compare()).containsExactly("difference log-end [0]");
    }

    @Test
    void detectsRecordsThatOnlyAMirrorHasDeleted() {
        mirrored("a=1", "b=1", "c=1");
        copy.start = 2;

        assertThat(compare()).containsExactly("difference log-start [0 to 1]");
        stopMirror();
        assertThat(compare()).containsExactly("note log-start [0 to 1]");
    }

    @Test
    void reportsAPartitionWithoutALeader() {
        sourceTopic.leader = -1;

        assertThat(compare()).containsExactly("unverified records");
        assertThat(messages().getFirst()).contains("offsets on the source: No leader is known");
    }

    @Test
    void reportsConfigsThatCannotBeRead() {
        sourceTopic.configError = ErrorCode.TOPIC_AUTHORIZATION_FAILED;

        assertThat(compare()).containsExactly("unverified config");
    }

    @Test
    void detectsDifferentConfigs() {
        source.defaults.put("retention.ms", "5");
        source.defaults.put("compression.type", "producer");
        source.defaults.put("message.timestamp.difference.max.ms", "7");
        sourceTopic.overrides.put("segment.ms", "1000");
        sourceTopic.overrides.put("max.message.bytes", "2000000");
        target.defaults.put("segment.ms", "9000");
        target.defaults.put("message.timestamp.after.max.ms", "8");
        targetTopic.overrides.put("compression.type", "gzip");

        assertThat(compare()).containsOnly("difference config");
        assertThat(messages())
                .containsExactly(
                        "Topic orders has compression.type=gzip on the target, but producer on the source",
                        "Topic orders has max.message.bytes=1048588 on the target, but 2000000 on the source",
                        "Topic orders has message.timestamp.after.max.ms=8 on the target, but 7 on the source",
                        "Topic orders has retention.ms=604800000 on the target, but 5 on the source",
                        "Topic orders has segment.ms=9000 on the target, but 1000 on the source");
    }

    @Test
    void reportsARaisedTombstoneRetentionAsLagUntilTheMirrorHasCaughtUp() {
        original.append("a=1");
        sourceTopic.overrides.put("delete.retention.ms", "9000");
        targetTopic.overrides.put("delete.retention.ms", "1000");

        assertThat(compare()).containsExactly("lag log-end", "lag config");
        copy.copy(original);
        assertThat(compare()).containsExactly("difference config");
    }

    @Test
    void acceptsLocalConfigsAndOtherSpellings() {
        source.defaults.put("segment.bytes", "2000000");
        target.defaults.put("segment.bytes", "3000000");
        sourceTopic.overrides.put("remote.storage.enable", "true");
        sourceTopic.overrides.put("leader.replication.throttled.replicas", "*");
        sourceTopic.overrides.put("cleanup.policy", "delete, compact");
        targetTopic.overrides.put("cleanup.policy", "compact,delete");

        assertThat(compare()).isEmpty();
    }

    @Test
    void notesConfigsThatTheTargetCannotHave() {
        sourceTopic.overrides.put("confluent.value.schema.validation", "true");
        sourceTopic.overrides.put("delete.retention.ms", "-1");
        targetTopic.overrides.put("delete.retention.ms", "4611686018427387903");

        assertThat(compare()).containsExactly("note config", "note config");
    }

    @Test
    void detectsFewerReplicasThanTheTargetCouldHave() {
        sourceTopic.replicas = 3;

        assertThat(compare()).containsExactly("difference replication");
        assertThat(messages().getFirst()).contains("factor 1 on the target, but 3 on the source");
    }

    @Test
    void notesWeakerReplicationInASmallTargetOrByChoice() {
        sourceTopic.replicas = 3;
        sourceTopic.overrides.put("min.insync.replicas", "2");
        targetTopic.replicas = 2;
        var inSmallTarget = compare();
        target.brokers = 3;
        replicationFactor = 2;

        assertThat(inSmallTarget).containsExactly("note replication", "note replication");
        assertThat(compare()).isEqualTo(inSmallTarget);
    }

    @Test
    void doesNotCountTheReplicasThatAReassignmentRemoves() {
        sourceTopic.replicas = 2;
        sourceTopic.removingReplicas = 1;

        assertThat(compare()).isEmpty();
    }

    @Test
    void demandsTheMinimumIsrThatANewMirrorWouldGetInASmallTarget() {
        sourceTopic.replicas = 5;
        source.defaults.put("min.insync.replicas", "3");
        target.brokers = 3;
        targetTopic.replicas = 3;
        assertThat(compare()).containsExactly("note replication", "difference replication");

        target.defaults.put("min.insync.replicas", "2");
        assertThat(compare()).containsExactly("note replication", "note replication");
    }

    @Test
    void acceptsTheSuccessorsOfTheOldTimestampLimit() {
        sourceTopic.overrides.put("message.timestamp.difference.max.ms", "7");
        targetTopic.overrides.put("message.timestamp.before.max.ms", "7");
        targetTopic.overrides.put("message.timestamp.after.max.ms", "7");

        assertThat(compare()).isEmpty();
    }

    @Test
    void detectsALowerMinimumIsrUnlessItIsSetOnTheTopic() {
        sourceTopic.replicas = 2;
        targetTopic.replicas = 2;
        source.defaults.put("min.insync.replicas", "2");

        assertThat(compare()).containsExactly("difference replication");
        targetTopic.overrides.put("min.insync.replicas", "1");
        assertThat(compare()).containsExactly("note replication");
    }
}
