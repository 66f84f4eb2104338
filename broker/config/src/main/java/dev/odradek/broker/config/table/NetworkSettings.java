package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import dev.odradek.wire.record.RecordCursor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Settings for listeners, sockets, and connection and request limits.
public final class NetworkSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<List<String>> LISTENERS =
            TABLE.listOf("listeners", "PLAINTEXT://:9092")
                    .distinctNonEmpty()
                    .perBroker()
                    .high()
                    .doc(
                            "The listeners that this node binds, each as NAME://host:port. An"
                                    + " empty host binds all interfaces, and port 0 picks a"
                                    + " free port.");

    public static final Setting<@Nullable List<String>> ADVERTISED_LISTENERS =
            TABLE.listOrNull("advertised.listeners")
                    .distinctNonEmpty()
                    .high()
                    .doc(
                            "The addresses that clients and other nodes use to connect to this"
                                    + " node, each as NAME://host:port. If not set, the value"
                                    + " of listeners is advertised.");

    public static final Setting<String> LISTENER_SECURITY_PROTOCOL_MAP =
            TABLE.stringOf(
                            "listener.security.protocol.map",
                            "SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT")
                    .perBroker()
                    .low()
                    .doc("The security protocol of each listener, as NAME:PROTOCOL pairs.");

    public static final Setting<Integer> NUM_NETWORK_THREADS =
            TABLE.intOf("num.network.threads", 3)
                    .atLeast(1)
                    .clusterWide()
                    .high()
                    .doc(
                            "The number of event loops added for each client listener, up to"
                                    + " one per processor in total. If this setting and"
                                    + " num.io.threads have their defaults, a broker uses one"
                                    + " event loop per processor.");

    public static final Setting<Integer> SOCKET_SEND_BUFFER_BYTES =
            TABLE.intOf("socket.send.buffer.bytes", 102_400)
                    .in(Unit.BYTES)
                    .high()
                    .doc(
                            "The socket send buffer size (SO_SNDBUF) for each connection; -1"
                                    + " uses the operating system's default. With the default value,"
                                    + " the operating system sizes the buffers for followers.");

    public static final Setting<Integer> SOCKET_RECEIVE_BUFFER_BYTES =
            TABLE.intOf("socket.receive.buffer.bytes", 102_400)
                    .in(Unit.BYTES)
                    .high()
                    .doc(
                            "The socket receive buffer size (SO_RCVBUF) for each connection; -1"
                                    + " uses the operating system's default.");

    public static final Setting<Integer> SOCKET_REQUEST_MAX_BYTES =
            TABLE.intOf("socket.request.max.bytes", 100 * 1024 * 1024)
                    .atLeast(1)
                    .in(Unit.BYTES)
                    .high()
                    .doc(
                            "The maximum size of a request. A connection that announces a"
                                    + " larger request is closed.");

    public static final Setting<Integer> SOCKET_LISTEN_BACKLOG_SIZE =
            TABLE.intOf("socket.listen.backlog.size", 50)
                    .atLeast(1)
                    .doc(
                            "The maximum number of pending connections that the kernel queues"
                                    + " for a listener before they are accepted.");

    public static final Setting<Integer> MAX_CONNECTIONS_PER_IP =
            TABLE.intOf("max.connections.per.ip", Integer.MAX_VALUE)
                    .atLeast(0)
                    .clusterWide()
                    .doc(
                            "The maximum number of connections from one IP address. It may be 0"
                                    + " only if max.connections.per.ip.overrides is set.");

    public static final Setting<String> MAX_CONNECTIONS_PER_IP_OVERRIDES =
            TABLE.stringOf("max.connections.per.ip.overrides", "")
                    .clusterWide()
                    .doc(
                            "Connection limits for individual hosts or IP addresses, as"
                                    + " host:limit pairs. They replace max.connections.per.ip"
                                    + " for those hosts.");

    public static final Setting<Integer> MAX_CONNECTIONS =
            TABLE.intOf("max.connections", Integer.MAX_VALUE)
                    .atLeast(0)
                    .clusterWide()
                    .doc(
                            "The maximum number of connections to this broker. With a listener"
                                    + " prefix, it limits that listener.");

    public static final Setting<Integer> MAX_CONNECTION_CREATION_RATE =
            TABLE.intOf("max.connection.creation.rate", Integer.MAX_VALUE)
                    .atLeast(0)
                    .clusterWide()
                    .doc(
                            "The maximum number of new connections per second to this broker."
                                    + " With a listener prefix, it limits that listener.");

    public static final Setting<Long> CONNECTIONS_MAX_IDLE_MS =
            TABLE.longOf("connections.max.idle.ms", 600_000)
                    .in(Unit.MILLISECONDS)
                    .doc(
                            "How long a connection may be idle before it is closed. A negative"
                                    + " value keeps idle connections open.");

    public static final Setting<Long> CONNECTIONS_MAX_REAUTH_MS =
            TABLE.longOf("connections.max.reauth.ms", 0)
                    .in(Unit.MILLISECONDS)
                    .forSaslListeners()
                    .doc(
                            "The maximum lifetime of a SASL session, after which the client"
                                    + " must re-authenticate; 0 disables re-authentication.");

    public static final Setting<Integer> CONNECTION_FAILED_AUTHENTICATION_DELAY_MS =
            TABLE.intOf("connection.failed.authentication.delay.ms", 100)
                    .atLeast(0)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .forSaslListeners()
                    .doc(
                            "How long the node delays its response to a failed authentication,"
                                    + " to slow down password guessing.");

    public static final Setting<Integer> QUEUED_MAX_REQUESTS =
            TABLE.intOf("queued.max.requests", 500)
                    .atLeast(1)
                    .high()
                    .noEffect(
                            "there is no request queue; queued.max.request.bytes limits the memory of requests")
                    .doc(
                            "The number of requests that may wait for a handler before the node"
                                    + " stops reading from connections.");

    public static final Setting<Long> QUEUED_MAX_REQUEST_BYTES =
            TABLE.longOf("queued.max.request.bytes", -1)
                    .in(Unit.BYTES)
                    .doc(
                            "The total size of requests that may wait for a handler before the"
                                    + " node stops reading from connections; -1 means no limit.");

    public static final Setting<Long> SOCKET_CONNECTION_SETUP_TIMEOUT_MS =
            TABLE.longOf("socket.connection.setup.timeout.ms", 10_000)
                    .in(Unit.MILLISECONDS)
                    .noEffect(NoEffectReasons.FIXED_CONNECT_TIMEOUT)
                    .doc("The initial timeout for establishing a connection to another node.");

    public static final Setting<Long> SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS =
            TABLE.longOf("socket.connection.setup.timeout.max.ms", 30_000)
                    .in(Unit.MILLISECONDS)
                    .noEffect(NoEffectReasons.FIXED_CONNECT_TIMEOUT)
                    .doc(
                            "The upper bound for the connection setup timeout, which grows"
                                    + " after consecutive failures.");

    public static final Setting<Integer> MESSAGE_MAX_BYTES =
            TABLE.intOf("message.max.bytes", 1_048_588)
                    .atLeast(0)
                    .in(Unit.BYTES)
                    .clusterWide()
                    .high()
                    .doc(
                            "The maximum size of a record batch, after compression. Topics can"
                                    + " override it with max.message.bytes.");

    public static final Setting<Integer> MAX_DECOMPRESSED_MESSAGE_BYTES =
            TABLE.intOf("max.decompressed.message.bytes", RecordCursor.RECORD_BYTES_MAX)
                    .between(1, RecordCursor.RECORD_BYTES_MAX)
                    .in(Unit.BYTES)
                    .clusterWide()
                    .doc(
                            "The maximum decompressed size of one record in a compressed batch."
                                    + " Topics can override it.");

    public static final Setting<Integer> FETCH_MAX_BYTES =
            TABLE.intOf("fetch.max.bytes", 55 * 1024 * 1024)
                    .atLeast(1024)
                    .in(Unit.BYTES)
                    .doc(
                            "The maximum amount of record data in a fetch response, even if the"
                                    + " client requests more.");

    public static final Setting<Integer> MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS =
            TABLE.intOf("max.incremental.fetch.session.cache.slots", 1000)
                    .atLeast(0)
                    .doc(
                            "The maximum number of incremental fetch sessions that the broker"
                                    + " caches.");

    public static final Setting<Integer> MAX_REQUEST_PARTITION_SIZE_LIMIT =
            TABLE.intOf("max.request.partition.size.limit", 2000)
                    .atLeast(1)
                    .doc(
                            "The maximum number of partitions in one DescribeTopicPartitions"
                                    + " response.");

    private NetworkSettings() {}
}
