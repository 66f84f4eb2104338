package dev.odradek.broker.net;

import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.AddPartitionsToTxnRequest;
import dev.odradek.wire.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/// The request kinds that Kafka's metrics distinguish, as small integers. A kind is either an API
/// key, or a number above all API keys that stands for a subset of an API's requests, such as
/// follower fetches. Source: Kafka class RequestMetrics.
final class RequestKind {
    private static final int APIS =
            Arrays.stream(ApiKey.values()).mapToInt(ApiKey::id).max().orElse(0) + 1;
    private static final int FETCH_CONSUMER = APIS;
    static final int FETCH_FOLLOWER = APIS + 1;
    private static final int VERIFICATION = APIS + 2;
    private static final int LIST_CLIENT_METRICS = APIS + 3;
    static final int COUNT = APIS + 4;

    private static final List<String> SUBKIND_NAMES =
            List.of(
                    "FetchConsumer",
                    "FetchFollower",
                    "AddPartitionsToTxnVerification",
                    "ListClientMetricsResources");

    /// The first AddPartitionsToTxn version that brokers send, with several transactions per
    /// request. Clients use earlier versions.
    private static final int FIRST_BROKER_ADD_PARTITIONS_VERSION = 4;

    /// Kafka 3.9 deprecates the JoinGroup versions below this one, but Kafka 4 still serves them.
    private static final int FIRST_UNDEPRECATED_JOIN_GROUP_VERSION = 2;

    private RequestKind() {}

    /// Returns the kind of a request.
    static int of(short key, short version, Message request) {
        if (request instanceof FetchRequest fetch) {
            return fetch.replicaId() >= 0 || fetch.replicaState().replicaId() >= 0
                    ? FETCH_FOLLOWER
                    : FETCH_CONSUMER;
        }
        if (request instanceof AddPartitionsToTxnRequest add
                && version >= FIRST_BROKER_ADD_PARTITIONS_VERSION
                && add.transactions().stream()
                        .allMatch(AddPartitionsToTxnTransaction::verifyOnly)) {
            return VERIFICATION;
        }
        return key == ApiKey.LIST_CONFIG_RESOURCES.id() && version == 0 ? LIST_CLIENT_METRICS : key;
    }

    /// Returns the lowest version of `kind` that Kafka 3.9.1 does not report as deprecated.
    static int firstUndeprecatedVersion(int kind) {
        ApiKey key = Objects.requireNonNull(ApiKey.of(api(kind)));
        if (key == ApiKey.JOIN_GROUP) {
            return FIRST_UNDEPRECATED_JOIN_GROUP_VERSION;
        }
        // Kafka 4 removed WriteTxnMarkers 0 without deprecating it first.
        return key == ApiKey.WRITE_TXN_MARKERS ? 0 : Apis.of(key).lowestVersion();
    }

    /// Returns the kind under which the errors of `kind` are counted.
    static int api(int kind) {
        return kind == VERIFICATION ? ApiKey.ADD_PARTITIONS_TO_TXN.id() : parent(kind);
    }

    /// Returns the API's kind if `kind` is a subset that is also counted under its API, such as
    /// Fetch for FetchFollower. Otherwise returns `kind` itself.
    static int parent(int kind) {
        if (kind < APIS || kind == VERIFICATION) {
            return kind;
        }
        return kind == LIST_CLIENT_METRICS ? ApiKey.LIST_CONFIG_RESOURCES.id() : ApiKey.FETCH.id();
    }

    /// Returns `kind` and all kinds whose [#parent] it is. The histograms of `kind` are the sum of
    /// their values.
    static List<Integer> parts(int kind) {
        var parts = new ArrayList<Integer>(List.of(kind));
        for (int part = APIS; part < COUNT; part++) {
            if (part != kind && parent(part) == kind) {
                parts.add(part);
            }
        }
        return parts;
    }

    /// Returns all kinds that the given listener types serve.
    static List<Integer> all(Set<Api.Listener> listeners) {
        var kinds = new ArrayList<Integer>();
        for (ApiKey key : ApiKey.values()) {
            if (Apis.of(key).listeners().stream().anyMatch(listeners::contains)) {
                kinds.add((int) key.id());
            }
        }
        for (int part = APIS; part < COUNT; part++) {
            // Kafka registers the subset kinds on every node, regardless of its listeners.
            kinds.add(part);
        }
        return kinds;
    }

    /// Returns the name of a kind in Kafka's metrics, such as `ListOffsets`.
    static String name(int kind) {
        ApiKey key = ApiKey.of(kind);
        if (key == null) {
            return SUBKIND_NAMES.get(kind - APIS);
        }
        var name = new StringBuilder();
        for (String word : key.name().split("_", -1)) {
            name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return name.toString();
    }
}
