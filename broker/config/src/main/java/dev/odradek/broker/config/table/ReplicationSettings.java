package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import org.jspecify.annotations.Nullable;

/// Settings for replication, leadership and inter-broker communication.
public final class ReplicationSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<Integer> DEFAULT_REPLICATION_FACTOR =
            TABLE.intOf("default.replication.factor", 1)
                    .doc("The replication factor for topics that are created without one.");

    public static final Setting<Long> REPLICA_LAG_TIME_MAX_MS =
            TABLE.longOf("replica.lag.time.max.ms", 30_000)
                    .whenNotPositive(30_000L)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc(
                            "How long a follower may go without catching up to the leader"
                                    + " before it is removed from the ISR.");

    public static final Setting<Integer> REPLICA_SOCKET_TIMEOUT_MS =
            TABLE.intOf("replica.socket.timeout.ms", 30_000)
                    .whenNotPositive(30_000)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc(
                            "How long a follower waits for a response from its leader. It must"
                                    + " be at least replica.fetch.wait.max.ms, and the follower"
                                    + " waits at least 250 ms longer than that.");

    public static final Setting<Integer> REPLICA_SOCKET_RECEIVE_BUFFER_BYTES =
            TABLE.intOf("replica.socket.receive.buffer.bytes", 65_536)
                    .in(Unit.BYTES)
                    .high()
                    .noEffect("the operating system sizes the buffers of replication sockets")
                    .doc(
                            "The socket receive buffer size for a follower's connection to its"
                                    + " leader; -1 uses the operating system's default.");

    public static final Setting<Integer> REPLICA_FETCH_MAX_BYTES =
            TABLE.intOf("replica.fetch.max.bytes", 1024 * 1024)
                    .atLeast(0)
                    .in(Unit.BYTES)
                    .doc(
                            "The maximum amount of data that a follower requests per partition"
                                    + " in one fetch. A single larger batch is still returned,"
                                    + " so that replication makes progress.");

    public static final Setting<Integer> REPLICA_FETCH_WAIT_MAX_MS =
            TABLE.intOf("replica.fetch.wait.max.ms", 500)
                    .whenNotPositive(10)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc(
                            "The maximum time that the leader holds a follower's fetch while it"
                                    + " waits for replica.fetch.min.bytes of data.");

    public static final Setting<Integer> REPLICA_FETCH_BACKOFF_MS =
            TABLE.intOf("replica.fetch.backoff.ms", 1000)
                    .atLeast(0)
                    .whenNotPositive(20)
                    .in(Unit.MILLISECONDS)
                    .doc("How long a follower waits before it retries a failed fetch.");

    public static final Setting<Integer> REPLICA_FETCH_MIN_BYTES =
            TABLE.intOf("replica.fetch.min.bytes", 1)
                    .whenNotPositive(1)
                    .in(Unit.BYTES)
                    .high()
                    .doc(
                            "The minimum amount of data that a follower's fetch waits for, for"
                                    + " at most replica.fetch.wait.max.ms.");

    public static final Setting<Integer> REPLICA_FETCH_RESPONSE_MAX_BYTES =
            TABLE.intOf("replica.fetch.response.max.bytes", 10 * 1024 * 1024)
                    .atLeast(0)
                    .whenNotPositive(1)
                    .in(Unit.BYTES)
                    .doc(
                            "The maximum amount of data that a follower requests in one fetch,"
                                    + " across all partitions.");

    public static final Setting<Integer> NUM_REPLICA_FETCHERS =
            TABLE.intOf("num.replica.fetchers", 1)
                    .atLeast(1)
                    .clusterWide()
                    .high()
                    .doc(
                            "The number of fetchers that replicate in parallel from each source"
                                    + " broker. If not set, a broker with at least 8 processors"
                                    + " chooses the number.");

    public static final Setting<Long> REPLICA_HIGH_WATERMARK_CHECKPOINT_INTERVAL_MS =
            TABLE.longOf("replica.high.watermark.checkpoint.interval.ms", 5000)
                    .whenNotPositive(1_000L)
                    .in(Unit.MILLISECONDS)
                    .high()
                    .doc("How often high watermarks are written to the checkpoint file.");

    public static final Setting<@Nullable String> REPLICA_SELECTOR_CLASS =
            TABLE.stringOrNull("replica.selector.class")
                    .doc(
                            "The ReplicaSelector class that chooses the replica from which a"
                                    + " consumer fetches. If not set, consumers fetch from the"
                                    + " leader.");

    public static final Setting<Integer> FETCH_PURGATORY_PURGE_INTERVAL_REQUESTS =
            TABLE.intOf("fetch.purgatory.purge.interval.requests", 1000)
                    .noEffect(NoEffectReasons.NO_PURGING)
                    .doc(
                            "The number of completed fetch requests that may accumulate in the"
                                    + " purgatory before it is purged.");

    public static final Setting<Integer> PRODUCER_PURGATORY_PURGE_INTERVAL_REQUESTS =
            TABLE.intOf("producer.purgatory.purge.interval.requests", 1000)
                    .noEffect(NoEffectReasons.NO_PURGING)
                    .doc(
                            "The number of completed produce requests that may accumulate in"
                                    + " the purgatory before it is purged.");

    public static final Setting<Integer> DELETE_RECORDS_PURGATORY_PURGE_INTERVAL_REQUESTS =
            TABLE.intOf("delete.records.purgatory.purge.interval.requests", 1)
                    .noEffect(NoEffectReasons.NO_PURGING)
                    .doc(
                            "The number of completed DeleteRecords requests that may accumulate"
                                    + " in the purgatory before it is purged.");

    public static final Setting<Integer> SHARE_FETCH_PURGATORY_PURGE_INTERVAL_REQUESTS =
            TABLE.intOf("share.fetch.purgatory.purge.interval.requests", 1000)
                    .noEffect(NoEffectReasons.NO_PURGING)
                    .doc(
                            "The number of completed share fetch requests that may accumulate"
                                    + " in the purgatory before it is purged.");

    public static final Setting<Boolean> AUTO_LEADER_REBALANCE_ENABLE =
            TABLE.booleanOf("auto.leader.rebalance.enable", true)
                    .high()
                    .doc(
                            "Whether the controller periodically moves partition leadership"
                                    + " back to the preferred replicas.");

    public static final Setting<Long> LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS =
            TABLE.longOf("leader.imbalance.check.interval.seconds", 300)
                    .atLeast(1)
                    .in(Unit.SECONDS)
                    .high()
                    .doc(
                            "How often the controller checks for partitions that are not led by"
                                    + " their preferred replica.");

    public static final Setting<Boolean> UNCLEAN_LEADER_ELECTION_ENABLE =
            TABLE.booleanOf("unclean.leader.election.enable", false)
                    .clusterWide()
                    .high()
                    .whenUnreadable(false)
                    .doc(
                            "Whether a replica outside the ISR may be elected leader when no"
                                    + " in-sync replica is available. Such an election can lose"
                                    + " records.");

    public static final Setting<Long> UNCLEAN_LEADER_ELECTION_INTERVAL_MS =
            TABLE.longOf("unclean.leader.election.interval.ms", 300_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .internal()
                    .doc(
                            "How often the controller looks for leaderless partitions that"
                                    + " allow unclean leader election.");

    public static final Setting<@Nullable String> INTER_BROKER_LISTENER_NAME =
            TABLE.stringOrNull("inter.broker.listener.name")
                    .doc(
                            "The name of the listener that brokers use to connect to each"
                                    + " other. Do not set it together with"
                                    + " security.inter.broker.protocol.");

    public static final Setting<String> SECURITY_INTER_BROKER_PROTOCOL =
            TABLE.stringOf("security.inter.broker.protocol", "PLAINTEXT")
                    .oneOf("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL")
                    .doc(
                            "The security protocol between brokers. Used only if"
                                    + " inter.broker.listener.name is not set.");

    public static final Setting<Integer> CONTROLLER_SOCKET_TIMEOUT_MS =
            TABLE.intOf("controller.socket.timeout.ms", 30_000)
                    .in(Unit.MILLISECONDS)
                    .noEffect(
                            "requests to the controller have a timeout of their own, as in KRaft mode of Kafka")
                    .doc("How long a broker waits for a response from the controller.");

    public static final Setting<Boolean> FOLLOWER_FETCH_LAST_TIERED_OFFSET_ENABLE =
            TABLE.booleanOf("follower.fetch.last.tiered.offset.enable", false)
                    .clusterWide()
                    .doc(
                            "Whether a new follower starts replicating at the last tiered"
                                    + " offset instead of the earliest offset.");

    private ReplicationSettings() {}
}
