package dev.odradek.broker.mirror.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.mirror.cluster.DrainingLoop;
import dev.odradek.broker.mirror.cluster.ModelCluster;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.cluster.StubbedClusters;
import dev.odradek.broker.mirror.cluster.VirtualLoop;
import dev.odradek.broker.mirror.groups.Committed;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.MirrorNote;
import dev.odradek.wire.OffsetsCopy;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import dev.odradek.wire.message.DescribeProducersRequest;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.stream.Stream;
import net.sourceforge.argparse4j.inf.ArgumentParserException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `describe`, `compare`, `unblock-groups` and `stop` for a complete mirror `orders` without a
/// copier. The group `shop` is at offset 4 in both clusters.
class StandbyCommandsTest {
    private static final long HOUR_MS = 3_600_000;

    private final VirtualLoop loop = new VirtualLoop();
    private final ModelCluster source = new ModelCluster(loop, true);
    private final ModelCluster target = new ModelCluster(loop, false);
    private final ModelCluster.Topic original = source.create("orders", 10);
    private final ModelCluster.Topic copy = target.create("orders", 10);
    private final TopicMirror mirror =
            TopicMirror.copying(source.id, Uuid.ZERO, -1, 0, 1).created(loop.wallMs() - HOUR_MS);
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final PrintStream stream = new PrintStream(printed, true, UTF_8);
    private final Output text = new Output(stream, stream, false);

    @BeforeEach
    void mirror() {
        store(mirror.caughtUp(loop.wallMs()));
        copy.configs.put(TopicMirror.SIZE_LIMIT, "0");
        source.group("shop").put("orders", new Committed(4, "", -1));
        target.group("shop").put("orders", new Committed(4, "", -1));
        // The model does not support the query for a broker's software.
        target.accepts = request -> !(request instanceof DescribeLogDirsRequest);
    }

    @Test
    void describeAcceptsOldOffsetsThatAreEqual() {
        recordCopy(HOUR_MS, "");
        assertThat(describe()).isTrue();
        assertThat(output()).containsPattern("last copied 36\\d\\d seconds ago, at .*, for orders");
    }

    @Test
    void describeShowsTheAgeWithoutTheSource() {
        recordCopy(HOUR_MS, "");
        source.accepts = _ -> false;
        assertThat(describe()).isFalse();
        assertThat(output()).contains("were last copied", "Cannot connect to the source");
    }

    @Test
    void describeAcceptsAGroupThatIsBrieflyBehind() {
        recordCopy(5_000, "");
        readOn();
        assertThat(describe()).isTrue();
        assertThat(output()).contains("skips groups that 'run' does not select");
    }

    @Test
    void describeFailsIfNoCopierFollowsARewind() {
        recordCopy(HOUR_MS, "");
        target.copy("shop", "orders", new Committed(9, "", -1));
        assertThat(describe()).isFalse();
        assertThat(output()).contains("shop was rewound in the source", "out of date");
    }

    @Test
    void describePointsToTheCopierIfItFindsNoCauseOfOldOffsets() {
        recordCopy(HOUR_MS, "");
        readOn();
        assertThat(describe()).isFalse();
        assertThat(output()).contains("waits for the copier. Check that one runs");
    }

    @Test
    void describeTellsARecreatedTopicFromADeletedOne() {
        store(TopicMirror.copying(source.id, new Uuid(7, 7), -1, 0, 1));
        assertThat(describe()).isFalse();
        assertThat(output()).contains("orders was deleted and created again in the source");
    }

    @Test
    void describeNamesRecordsThatExpiredBeforeTheirCopy() {
        original.start = 15;
        original.end = 15;
        describe();
        assertThat(output()).contains("deleted records of orders-0 before they were copied");
    }

    @Test
    void describeDoesNotFailBecauseItCannotListTransactions() {
        recordCopy(5_000, "");
        readOn();
        copy.openFrom = 3;
        target.accepts =
                target.accepts.and(request -> !(request instanceof DescribeProducersRequest));

        assertThat(describe()).isTrue();
        assertThat(output()).contains("Cannot list the target's transactions in orders-0");
    }

    @Test
    void describeFailsForOldOffsetsAndNamesTheTransaction() {
        recordCopy(HOUR_MS, "");
        readOn();
        copy.openFrom = 3;
        assertThat(describe()).isFalse();
        assertThat(output())
                .contains(
                        "offsets of topic orders are out of date",
                        "An open transaction in orders-0 holds back",
                        "unblock-groups",
                        "Risk");
    }

    @Test
    void describeFailsIfOffsetsWereNeverCopiedAndNamesATopicWithoutAMirror() {
        readOn();
        source.create("bills", 1);
        assertThat(describe()).isFalse();
        assertThat(output()).contains("No complete copy of group offsets", "bills has no mirror");
    }

    @Test
    void describeExpectsNoOffsetsDuringTheFirstCopy() {
        store(mirror);
        readOn();
        assertThat(describe()).isTrue();
    }

    @Test
    void describeFailsForAnUnreadableGroupWithoutARecentCopy() {
        source.groupErrors.put("shop", ErrorCode.GROUP_AUTHORIZATION_FAILED);
        assertThat(describe()).isFalse();
        assertThat(output()).contains("Cannot read group shop in the source");
    }

    @Test
    void describeNeedsAMissingOffsetToFailIfItMayNotReadTheAge() {
        target.groupErrors.put(
                MirrorNote.OFFSETS_COPY.groupId(), ErrorCode.GROUP_AUTHORIZATION_FAILED);
        readOn();
        assertThat(describe()).isTrue();
        assertThat(output()).contains("age of the group offsets is unknown", "READ on group");
        target.offsets.clear();
        assertThat(describe()).isFalse();
    }

    @Test
    void describeNamesAMissingPermissionInTheSource() {
        original.error = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
        assertThat(describe()).isFalse();
        assertThat(output())
                .contains("orders-0 is blocked. Cannot read it in the source", "user READ");
    }

    @Test
    void describeDoesNotBlameTheCopierForThePermissionsOfAnotherUser() {
        original.error = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
        target.mayAlterCluster = false;
        assertThat(describe()).isTrue();
        assertThat(output()).contains("Blocked partitions were not searched for");
    }

    @Test
    void describeNamesAnErrorOfTheTarget() {
        original.end = 15;
        copy.error = ErrorCode.NOT_ENOUGH_REPLICAS;
        assertThat(describe()).isFalse();
        assertThat(output()).contains("Cannot copy to it in the target", "NOT_ENOUGH_REPLICAS");
    }

    @Test
    void describeShowsTheLagOfAnOfflinePartitionAsUnknown() {
        original.isOffline = true;
        assertThat(describe()).isFalse();
        assertThat(output()).containsPattern("orders +copying +unknown +unknown");
    }

    @Test
    void describeNamesAStalledTopicAndShareGroups() {
        store(mirror.caughtUp(loop.wallMs() - HOUR_MS));
        original.end = 15;
        source.shareGroup("queue");
        assertThat(describe()).isTrue();
        assertThat(output())
                .contains("Check that a copier runs", "A planned stop copies its start");
    }

    @Test
    void unblockEndsTheWaitThatDescribeReports() {
        store(mirror.halted("a gap"));
        readOn();
        describe();
        assertThat(output())
                .contains(
                        "orders is halted, and holds back",
                        "unblock-groups",
                        "waits for the topics or transactions");

        unblock("orders");
        assertThat(output()).contains("no longer wait for topic orders", "may skip input");

        describe();
        assertThat(output()).contains("orders is halted, but no longer holds back");
    }

    @Test
    void unblockListsTransactionsOrSaysThatThereAreNone() {
        unblock("orders");
        assertThat(output()).startsWith("Nothing was changed");
        assertThat(target.notes).isEmpty();
        copy.openFrom = 3;
        unblock("orders");
        assertThat(output()).contains("the transaction in orders-0 from offset 3");
        assertThatThrownBy(() -> unblock("bills")).hasMessageContaining("no mirror of this source");
    }

    @Test
    void anImmediateStopPrintsTheAgeAndTheCopiersSelection() throws Exception {
        recordCopy(HOUR_MS, "shop.*");
        stop(text, "--now");
        assertThat(output())
                .containsPattern("Group offsets of shop.\\* were last copied 36\\d\\d seconds ago")
                .contains("share groups were not copied", "orders is writable");
    }

    @Test
    void anImmediateStopSaysThatNoOffsetsWereCopied() throws Exception {
        stop(new Output(stream, stream, true), "--now");
        assertThat(output())
                .contains(
                        "{\"type\":\"offsets\",\"topics\":[\"orders\"],\"ageSeconds\":null,\"message\":\"No complete copy");
    }

    @Test
    void aPlannedStopNamesAGroupInJson() throws Exception {
        readOn();
        stop(new Output(stream, stream, true), "--exclude-groups=shop");
        assertThat(output())
                .contains(
                        "{\"type\":\"warning\",\"subject\":\"group\",\"name\":\"shop\",\"partitions\":[\"orders-0\"],");
    }

    @Test
    void aRepeatedStopSaysThatTheTopicsWereAlreadyWritable() throws Exception {
        stop(text, "--now");
        stop(text, "--now");
        assertThat(output()).contains("topics that match .* were already writable");
    }

    @ParameterizedTest
    @CsvSource({"--topics=local, local", "--exclude-topics=orders, .* except orders"})
    void compareFailsIfItHasComparedNothing(String option, String selection) throws Exception {
        target.create("local", 1);
        var options = options("compare", option);

        var command =
                new CompareCommand(
                        client(source, 1_000), client(target, 1_000), options, loop, text);

        assertThat(command.run()).isFalse();
        assertThat(output())
                .contains(
                        "note: Topic local exists only on the target, or the user may not describe it",
                        "unverified: Topic " + selection + " matches nothing on the source",
                        "not compared: 1. Topics: 0");
    }

    private void store(TopicMirror state) {
        copy.configs.put(TopicMirror.CONFIG, state.toString());
    }

    private void readOn() {
        source.group("shop").put("orders", new Committed(8, "", -1));
    }

    private void recordCopy(long ageMs, String groups) {
        String note = new OffsetsCopy(loop.wallMs() - ageMs, groups).toString();
        target.group(MirrorNote.OFFSETS_COPY.groupId()).put("orders", new Committed(-1, note, -1));
    }

    private boolean describe() {
        return new DescribeCommand(client(source, 1_000), client(target, 1_000), loop, text)
                .run(Selection.ALL, Selection.ALL, OffsetsReport.DEFAULT_AGE_MAX_MS);
    }

    private void unblock(String topics) {
        new UnblockCommand(client(source, 1_000), client(target, 1_000), loop, text)
                .run(Selection.of(topics));
    }

    private void stop(Output output, String option) throws ArgumentParserException {
        var options = options("stop", "--topics=.*", option);
        BlockingCluster from = options.isNow() ? null : client(source, 1_000);
        new StopCommand(from, client(target, 15_000), output).run(options, loop);
    }

    private static MirrorOptions options(String... arguments) throws ArgumentParserException {
        var all = Stream.concat(Stream.of("--source=a", "--target=b"), Stream.of(arguments));
        return new MirrorOptions(MirrorOptions.parser(), all.toArray(String[]::new));
    }

    /// Returns what was printed since the previous call.
    private String output() {
        String all = printed.toString(UTF_8);
        printed.reset();
        return all;
    }

    private BlockingCluster client(ModelCluster model, long callMs) {
        var remote =
                StubbedClusters.client(
                        model == source,
                        new PeerAddress("model", 1),
                        new DrainingLoop(loop, callMs),
                        to ->
                                model.connect()
                                        .open(
                                                to,
                                                api -> (short) Math.min(9, api.highestVersion())));
        return new BlockingCluster(remote, Path.of("client.properties"));
    }
}
