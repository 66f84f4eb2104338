package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Bounds;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Settings for the metadata quorum: voters, elections and the metadata log.
public final class QuorumSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<List<String>> CONTROLLER_LISTENER_NAMES =
            TABLE.requiredList("controller.listener.names")
                    .distinctNonEmpty()
                    .high()
                    .doc(
                            "The names of the listeners that controllers use. Brokers connect"
                                    + " to the controllers through the first one.");

    public static final Setting<List<String>> CONTROLLER_QUORUM_VOTERS =
            TABLE.listOf("controller.quorum.voters")
                    .within(new Bounds.Voters())
                    .high()
                    .doc(
                            "The voters of a static quorum, as id@host:port entries. Leave it"
                                    + " empty for a dynamic quorum.");

    public static final Setting<List<String>> CONTROLLER_QUORUM_BOOTSTRAP_SERVERS =
            TABLE.listOf("controller.quorum.bootstrap.servers")
                    .within(new Bounds.HostPorts())
                    .high()
                    .doc(
                            "The controllers to contact to discover the metadata quorum, as"
                                    + " host:port entries.");

    public static final Setting<Integer> CONTROLLER_QUORUM_ELECTION_TIMEOUT_MS =
            TABLE.intOf("controller.quorum.election.timeout.ms", 1000)
                    .atLeast(0)
                    .whenNotPositive(1_000)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc(
                            "How long a candidate waits for a majority of votes before it"
                                    + " starts a new election.");

    public static final Setting<Integer> CONTROLLER_QUORUM_ELECTION_BACKOFF_MAX_MS =
            TABLE.intOf("controller.quorum.election.backoff.max.ms", 1000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc("The maximum backoff before a controller retries a lost election.");

    public static final Setting<Integer> CONTROLLER_QUORUM_FETCH_TIMEOUT_MS =
            TABLE.intOf("controller.quorum.fetch.timeout.ms", 2000)
                    .atLeast(0)
                    .whenNotPositive(2_000)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc(
                            "How long a voter may go without a fetch response from the quorum"
                                    + " leader before it starts an election.");

    public static final Setting<Integer> CONTROLLER_QUORUM_APPEND_LINGER_MS =
            TABLE.intOf("controller.quorum.append.linger.ms", 25)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .noEffect(NoEffectReasons.NO_LINGER)
                    .doc(
                            "How long the quorum leader batches metadata records before it"
                                    + " writes them.");

    public static final Setting<Integer> CONTROLLER_QUORUM_REQUEST_TIMEOUT_MS =
            TABLE.intOf("controller.quorum.request.timeout.ms", 2000)
                    .atLeast(0)
                    .whenNotPositive(2_000)
                    .in(Unit.MILLISECONDS)
                    .doc(
                            "How long a node waits for the response to a request within the"
                                    + " metadata quorum.");

    public static final Setting<Integer> CONTROLLER_QUORUM_RETRY_BACKOFF_MS =
            TABLE.intOf("controller.quorum.retry.backoff.ms", 20)
                    .atLeast(0)
                    .whenNotPositive(20)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .doc(
                            "The backoff before a failed request within the metadata quorum is"
                                    + " retried.");

    public static final Setting<Boolean> CONTROLLER_QUORUM_AUTO_JOIN_ENABLE =
            TABLE.booleanOf("controller.quorum.auto.join.enable", false)
                    .low()
                    .doc(
                            "Whether a controller that is not a voter automatically asks to be"
                                    + " added to the voters.");

    public static final Setting<Integer> CONTROLLER_QUORUM_FETCH_MAX_BYTES =
            TABLE.intOf("controller.quorum.fetch.max.bytes", 1024 * 1024)
                    .atLeast(1)
                    .in(Unit.BYTES)
                    .low()
                    .doc(
                            "The maximum amount of data requested in one fetch of the metadata"
                                    + " log.");

    public static final Setting<Integer> CONTROLLER_QUORUM_FETCH_SNAPSHOT_MAX_BYTES =
            TABLE.intOf("controller.quorum.fetch.snapshot.max.bytes", 1024 * 1024)
                    .atLeast(1)
                    .in(Unit.BYTES)
                    .low()
                    .doc(
                            "The maximum amount of data requested in one fetch of a metadata"
                                    + " snapshot.");

    public static final Setting<@Nullable String> METADATA_LOG_DIR =
            TABLE.stringOrNull("metadata.log.dir")
                    .high()
                    .doc(
                            "The directory of the metadata log. If not set, the first log"
                                    + " directory is used.");

    public static final Setting<Integer> METADATA_LOG_SEGMENT_BYTES =
            TABLE.intOf("metadata.log.segment.bytes", 1024 * 1024 * 1024)
                    .atLeast(8 * 1024 * 1024)
                    .in(Unit.BYTES)
                    .high()
                    .doc("The size at which a segment of the metadata log is rolled.");

    public static final Setting<Long> METADATA_LOG_SEGMENT_MS =
            TABLE.longOf("metadata.log.segment.ms", 604_800_000)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc("The age at which a segment of the metadata log is rolled.");

    public static final Setting<Long> METADATA_MAX_RETENTION_BYTES =
            TABLE.longOf("metadata.max.retention.bytes", 100 * 1024 * 1024)
                    .in(Unit.BYTES)
                    .high()
                    .doc(
                            "The combined size of the metadata log and its snapshots above"
                                    + " which old segments and snapshots are deleted.");

    public static final Setting<Long> METADATA_MAX_RETENTION_MS =
            TABLE.longOf("metadata.max.retention.ms", 604_800_000)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc(
                            "The age after which old metadata segments and snapshots are"
                                    + " deleted.");

    public static final Setting<Integer> METADATA_MAX_IDLE_INTERVAL_MS =
            TABLE.intOf("metadata.max.idle.interval.ms", 500)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .doc(
                            "How long the metadata log may be idle before the active controller"
                                    + " writes a no-op record; 0 disables no-op records.");

    public static final Setting<Long> METADATA_LOG_MAX_RECORD_BYTES_BETWEEN_SNAPSHOTS =
            TABLE.longOf("metadata.log.max.record.bytes.between.snapshots", 20 * 1024 * 1024)
                    .atLeast(1)
                    .in(Unit.BYTES)
                    .high()
                    .doc(
                            "The size of the metadata records written since the last snapshot"
                                    + " that triggers a new snapshot.");

    public static final Setting<Long> METADATA_LOG_MAX_SNAPSHOT_INTERVAL_MS =
            TABLE.longOf("metadata.log.max.snapshot.interval.ms", 3_600_000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc(
                            "The time since the last metadata snapshot that triggers a new one;"
                                    + " 0 disables time-based snapshots.");

    public static final Setting<@Nullable Integer> INTERNAL_METADATA_LOG_SEGMENT_BYTES =
            TABLE.intOrNull("internal.metadata.log.segment.bytes")
                    .in(Unit.BYTES)
                    .low()
                    .internal()
                    .doc(
                            "Overrides metadata.log.segment.bytes and bypasses its minimum. For"
                                    + " tests only.");

    public static final Setting<Integer> INTERNAL_METADATA_MAX_BATCH_SIZE_IN_BYTES =
            TABLE.intOf("internal.metadata.max.batch.size.in.bytes", 8 * 1024 * 1024)
                    .in(Unit.BYTES)
                    .low()
                    .internal()
                    .noEffect(NoEffectReasons.KAFKA_TESTS_ONLY)
                    .doc("The maximum size of a batch in the metadata log. For tests only.");

    public static final Setting<Long> INTERNAL_METADATA_DELETE_DELAY_MILLIS =
            TABLE.longOf("internal.metadata.delete.delay.millis", 60_000)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .internal()
                    .noEffect(NoEffectReasons.KAFKA_TESTS_ONLY)
                    .doc("How long a deleted metadata segment stays on disk. For tests only.");

    private QuorumSettings() {}
}
