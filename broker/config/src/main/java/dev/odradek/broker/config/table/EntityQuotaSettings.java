package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import org.jspecify.annotations.Nullable;

/// Quotas for users, clients and IP addresses, the SCRAM credentials of users, and the dynamic-only
/// replication throttle rates.
public final class EntityQuotaSettings {
    static final SettingTable USERS_AND_CLIENTS = new SettingTable(Scope.USER_OR_CLIENT);
    static final SettingTable ADDRESSES = new SettingTable(Scope.IP);
    static final SettingTable RUN_TIME = new SettingTable(Scope.BROKER_AT_RUN_TIME);

    public static final Setting<Long> CONSUMER_BYTE_RATE =
            USERS_AND_CLIENTS
                    .longOf("consumer_byte_rate", Long.MAX_VALUE)
                    .in(Unit.BYTES_PER_SECOND)
                    .doc(
                            "The maximum rate at which a client may fetch from each broker"
                                    + " before it is throttled.");

    public static final Setting<Long> PRODUCER_BYTE_RATE =
            USERS_AND_CLIENTS
                    .longOf("producer_byte_rate", Long.MAX_VALUE)
                    .in(Unit.BYTES_PER_SECOND)
                    .doc(
                            "The maximum rate at which a client may produce to each broker"
                                    + " before it is throttled.");

    public static final Setting<Double> REQUEST_PERCENTAGE =
            USERS_AND_CLIENTS
                    .doubleOf("request_percentage", Integer.MAX_VALUE)
                    .doc(
                            "The maximum request processing time that a client may use on each"
                                    + " broker, as a percentage of one thread.");

    public static final Setting<Double> CONTROLLER_MUTATION_RATE =
            USERS_AND_CLIENTS
                    .doubleOf("controller_mutation_rate", Integer.MAX_VALUE)
                    .doc(
                            "The maximum number of partitions per second that a client may"
                                    + " create or delete.");

    public static final Setting<@Nullable String> SCRAM_SHA_256 =
            USERS_AND_CLIENTS
                    .stringOrNull("SCRAM-SHA-256")
                    .noEffect(NoEffectReasons.NOT_A_QUOTA)
                    .doc("The user's salted password for SCRAM-SHA-256 authentication.");

    public static final Setting<@Nullable String> SCRAM_SHA_512 =
            USERS_AND_CLIENTS
                    .stringOrNull("SCRAM-SHA-512")
                    .noEffect(NoEffectReasons.NOT_A_QUOTA)
                    .doc("The user's salted password for SCRAM-SHA-512 authentication.");

    public static final Setting<Integer> CONNECTION_CREATION_RATE =
            ADDRESSES
                    .intOf("connection_creation_rate", Integer.MAX_VALUE)
                    .atLeast(0)
                    .doc(
                            "The maximum number of new connections per second that an IP"
                                    + " address may open to each broker.");

    public static final Setting<Long> LEADER_REPLICATION_THROTTLED_RATE =
            RUN_TIME.longOf("leader.replication.throttled.rate", Long.MAX_VALUE)
                    .atLeast(0)
                    .in(Unit.BYTES_PER_SECOND)
                    .clusterWide()
                    .doc(
                            "The maximum rate at which a broker, as leader, sends data for"
                                    + " throttled replicas.");

    public static final Setting<Long> FOLLOWER_REPLICATION_THROTTLED_RATE =
            RUN_TIME.longOf("follower.replication.throttled.rate", Long.MAX_VALUE)
                    .atLeast(0)
                    .in(Unit.BYTES_PER_SECOND)
                    .clusterWide()
                    .doc(
                            "The maximum rate at which a broker, as follower, fetches data for"
                                    + " throttled replicas.");

    public static final Setting<Long> REPLICA_ALTER_LOG_DIRS_IO_MAX_BYTES_PER_SECOND =
            RUN_TIME.longOf("replica.alter.log.dirs.io.max.bytes.per.second", Long.MAX_VALUE)
                    .atLeast(0)
                    .in(Unit.BYTES_PER_SECOND)
                    .clusterWide()
                    .doc(
                            "The maximum rate at which a broker copies replicas between its log"
                                    + " directories.");

    private EntityQuotaSettings() {}
}
