package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Bounds;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Settings that Apache Kafka does not have, all with the prefix `odradek.`. DescribeConfigs hides
/// them unless they are set.
public final class OwnSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<Long> FLUSH_WINDOW_MS =
            TABLE.longOf("odradek.flush.window.ms", 1_000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .internal()
                    .doc(
                            "The time within which appended records are flushed to disk, and"
                                    + " therefore roughly how much data a power failure can"
                                    + " lose; 0 leaves flushing to the operating system. If not"
                                    + " set, the window grows to as much as 30 seconds while"
                                    + " flushing is expensive.");

    public static final Setting<Boolean> FLUSH_WINDOW_SLOWS_APPENDS =
            TABLE.booleanOf("odradek.flush.window.slows.appends", false)
                    .internal()
                    .doc(
                            "Whether the flush window stays fixed and slows producers down"
                                    + " instead. While records have been unflushed for more"
                                    + " than twice the window, acknowledgements wait for the"
                                    + " flush.");

    public static final Setting<Boolean> RECOVERY_TRUSTS_PAGE_CACHE =
            TABLE.booleanOf("odradek.recovery.trusts.page.cache", true)
                    .internal()
                    .doc(
                            "Whether recovery checks only the end of each log when the process"
                                    + " crashed but the machine was not rebooted and the disk"
                                    + " was not remounted. If false, it checks everything"
                                    + " written since the last flush.");

    public static final Setting<Long> SCRUB_INTERVAL_MS =
            TABLE.longOf("odradek.scrub.interval.ms", 7 * 24 * 60 * 60 * 1000L)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .internal()
                    .doc(
                            "The time between the starts of two scrubs, each of which verifies all"
                                    + " files of a log directory.");

    public static final Setting<Long> SCRUB_BYTES_PER_SECOND =
            TABLE.longOf("odradek.scrub.bytes.per.second", 16 * 1024 * 1024)
                    .atLeast(0)
                    .clusterWide()
                    .internal()
                    .doc(
                            "The maximum rate at which each log directory is read for the scrub,"
                                    + " and to verify fetches that clients repeat; 0 disables both.");

    public static final Setting<List<String>> REPAIR_GIVE_UP =
            TABLE.listOf("odradek.repair.give.up")
                    .within(new Bounds.PartitionRanges())
                    .clusterWide()
                    .internal()
                    .doc(
                            "Damaged offsets that brokers remove from their logs for good if they"
                                    + " cannot repair them. The log line of a failed repair has the value.");

    public static final Setting<Integer> LAG_OFFSETS_MAX =
            TABLE.intOf("odradek.lag.offsets.max", 0)
                    .atLeast(0)
                    .internal()
                    .doc(
                            "The number of offsets up to which a broker exports consumer lag by partition."
                                    + " Above it, the metrics have sums by group and topic, and the lag in time is"
                                    + " sampled. With 0, the limit is one offset per 16 KiB of heap, and at most 50000.");

    public static final Setting<Long> METADATA_MAX_BYTES =
            TABLE.longOf("odradek.metadata.max.bytes", 0)
                    .atLeast(0)
                    .in(Unit.BYTES)
                    .internal()
                    .doc(
                            "With an authorizer, the estimated heap of topics, configs and delegation tokens"
                                    + " above which only users with Alter on the cluster can add any, and topics are not"
                                    + " created automatically. With 0, the limit is a quarter of this node's heap.");

    public static final Setting<Long> COORDINATOR_STATE_MAX_BYTES =
            TABLE.longOf("odradek.coordinator.state.max.bytes", 0)
                    .atLeast(-1)
                    .in(Unit.BYTES)
                    .clusterWide()
                    .internal()
                    .doc(
                            "The estimated heap of groups, offsets and transactional IDs above which"
                                    + " a broker rejects new groups and IDs with a retriable error. With"
                                    + " 0, the limit is a quarter of the heap; -1 disables it.");

    public static final Setting<Long> PRODUCER_STATE_MAX_BYTES =
            TABLE.longOf("odradek.producer.state.max.bytes", 0)
                    .atLeast(-1)
                    .in(Unit.BYTES)
                    .clusterWide()
                    .internal()
                    .doc(
                            "The estimated heap for the state of idempotent and transactional"
                                    + " producers. Near it, a broker expires idle producers early and delays"
                                    + " new ones. With 0, the limit is a quarter of the heap; -1 disables it.");

    public static final Setting<Integer> OPEN_FILES_MAX =
            TABLE.intOf("odradek.open.files.max", 0)
                    .atLeast(0)
                    .internal()
                    .doc(
                            "The maximum number of idle log files that are kept open. With 0,"
                                    + " the limit is a third of ulimit -n and at most one file"
                                    + " per 16 KiB of heap, but at least 3000 or half of ulimit"
                                    + " -n, whichever is less.");

    public static final Setting<Boolean> PRODUCE_RECORDS_CHECKED =
            TABLE.booleanOf("odradek.produce.records.checked", true)
                    .clusterWide()
                    .internal()
                    .doc(
                            "Whether the broker validates the individual records of produced"
                                    + " batches, as Kafka does. If false, it checks only the"
                                    + " header and CRC of each batch and decompresses nothing.");

    public static final Setting<String> REMOTE_STORE =
            TABLE.stringOf("odradek.remote.store", "auto")
                    .oneOf("auto", "builtin")
                    .internal()
                    .doc(
                            "The store of tiered storage. With auto, the plug-in of"
                                    + " remote.log.storage.manager.class.name runs, unless none is"
                                    + " named, or Aiven's is named but not installed. With builtin,"
                                    + " the built-in store always runs.");

    public static final Setting<Long> REMOTE_READ_BUFFER_BYTES =
            TABLE.longOf("odradek.remote.read.buffer.bytes", 128 * 1024 * 1024)
                    .atLeast(4 * 1024 * 1024)
                    .in(Unit.BYTES)
                    .internal()
                    .doc(
                            "The direct memory for records that are downloaded from remote storage,"
                                    + " including read-ahead. It is taken on demand, and limited to a"
                                    + " quarter of -XX:MaxDirectMemorySize.");

    public static final Setting<Boolean> LEGACY_REQUESTS =
            TABLE.booleanOf("odradek.legacy.requests", true)
                    .internal()
                    .doc(
                            "Whether the node serves the request versions and SCRAM messages of old clients that Kafka 3.9"
                                    + " serves and Kafka 4 has removed. With false, it closes their"
                                    + " connections, as Kafka 4 does.");

    public static final Setting<Boolean> ISOLATED_LEADER_DISCONNECTS =
            TABLE.booleanOf("odradek.isolated.leader.disconnects", true)
                    .clusterWide()
                    .internal()
                    .doc(
                            "Whether a leader that reaches neither a controller nor an in-sync"
                                    + " follower closes the connections of its clients, so that they"
                                    + " find its successor. With false, it keeps them waiting and"
                                    + " accepts records with acks=1, as Kafka does.");

    public static final Setting<Long> REPLICA_PIPELINE_MAX_BYTES =
            TABLE.longOf("odradek.replica.pipeline.max.bytes", 256 * 1024 * 1024)
                    .atLeast(0)
                    .in(Unit.BYTES)
                    .internal()
                    .doc(
                            "The records that leaders may send to this broker ahead of its"
                                    + " acknowledgements, limited to a sixteenth of"
                                    + " -XX:MaxDirectMemorySize. With 0, the broker replicates one"
                                    + " response at a time, as a leader and as a follower.");

    public static final Setting<List<String>> PROTECTED_TOPICS =
            TABLE.listOf("odradek.protected.topics")
                    .within(new Bounds.TopicsOrPrefixes())
                    .clusterWide()
                    .internal()
                    .doc("The topics that can be neither deleted nor emptied.");

    public static final Setting<Long> SLOW_FOLLOWER_MS =
            TABLE.longOf("odradek.slow.follower.ms", 200)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .internal()
                    .doc(
                            "The delay behind the other followers above which a leader holds a"
                                    + " follower out of the ISR, if that is safe. With 0, only"
                                    + " replica.lag.time.max.ms removes a follower, as in Kafka.");

    public static final Setting<Long> SLOW_REQUEST_MS =
            TABLE.longOf("odradek.slow.request.ms", 1_000)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .clusterWide()
                    .internal()
                    .doc(
                            "The duration above which a request is logged as slow, with a"
                                    + " breakdown of its time. Only a few are logged per"
                                    + " minute; 0 disables the log.");

    public static final Setting<Boolean> AUDIT_LOG_ENABLE =
            TABLE.booleanOf("odradek.audit.log.enable", true)
                    .internal()
                    .doc(
                            "Whether the node logs each request that changes topics, configs, ACLs,"
                                    + " quotas, users or offsets, or deletes records, with its sender"
                                    + " and its outcome.");

    public static final Setting<Integer> HTTP_PORT =
            TABLE.intOf("odradek.http.port", -1)
                    .between(-1, 65535)
                    .internal()
                    .doc(
                            "The HTTP port for Prometheus metrics, health checks and the"
                                    + " console; 0 picks a free port, and -1 disables it.");

    public static final Setting<String> HTTP_HOST =
            TABLE.stringOf("odradek.http.host", "127.0.0.1")
                    .internal()
                    .doc(
                            "The address that the HTTP port binds to. An empty value binds all"
                                    + " interfaces.");

    public static final Setting<@Nullable String> HTTP_TLS_LISTENER =
            TABLE.stringOrNull("odradek.http.tls.listener")
                    .internal()
                    .doc(
                            "The name of the SSL or SASL_SSL listener whose TLS settings the"
                                    + " HTTP port uses to serve HTTPS. It need not be in listeners.");

    public static final Setting<List<String>> HTTP_ALLOWED_HOSTS =
            TABLE.listOf("odradek.http.allowed.hosts")
                    .internal()
                    .doc("Additional host names under which the console may be opened.");

    public static final Setting<List<String>> HTTP_TRUSTED_PROXIES =
            TABLE.listOf("odradek.http.trusted.proxies")
                    .internal()
                    .doc(
                            "The IP addresses or CIDR blocks of proxies whose X-Forwarded-For"
                                    + " and X-Forwarded-Proto headers are trusted.");

    public static final Setting<String> HTTP_CONSOLE_ANONYMOUS =
            TABLE.stringOf("odradek.http.console.anonymous", "auto")
                    .oneOf("auto", "true", "false", "everyone")
                    .internal()
                    .doc(
                            "Who may use the console without logging in, if there is no"
                                    + " authorizer: auto, local browsers if no listener"
                                    + " authenticates and no proxy is trusted; true, local"
                                    + " browsers if any listener is unauthenticated; everyone (for"
                                    + " development), all addresses if no listener authenticates.");

    public static final Setting<Boolean> HTTP_CONSOLE_DELEGATION_TOKENS =
            TABLE.booleanOf("odradek.http.console.delegation.tokens", false)
                    .internal()
                    .doc(
                            "Whether users may log in to the console with a delegation token, in"
                                    + " place of the certificate, Kerberos ticket or other credential"
                                    + " of its owner. Requires delegation.token.secret.key.");

    private OwnSettings() {}
}
