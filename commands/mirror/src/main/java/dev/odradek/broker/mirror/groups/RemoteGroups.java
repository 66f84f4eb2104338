package dev.odradek.broker.mirror.groups;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.mirror.cluster.Futures;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.MirrorNote;
import dev.odradek.wire.OffsetOrigin;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.RawTaggedField;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeGroupsRequest;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.ListGroupsRequest;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads the committed offsets of the groups of one cluster. It caches their coordinators, so use a
/// new instance each time that group offsets are copied.
public final class RemoteGroups {
    static final int GROUPS_PER_REQUEST = 200;

    /// The protocol type of share groups.
    static final String SHARE = "share";

    private static final int REQUIRE_STABLE_SINCE = 7;
    private static final int BATCHED_SINCE = 8;

    private final RemoteCluster cluster;
    private final boolean requireStable;
    private final Map<String, PeerAddress> coordinators = new TreeMap<>();
    private final Set<String> listed = new TreeSet<>();
    private final Map<String, String> states = new HashMap<>();
    private final Map<String, String> protocolTypes = new TreeMap<>();
    private final Results<String, Map<TopicPartition, Committed>> offsets = new Results<>();
    private @Nullable CompletableFuture<?> listing;

    public RemoteGroups(RemoteCluster cluster) {
        this(cluster, false);
    }

    /// @param requireStable whether reading a group fails while an open transaction has offsets for
    ///   it
    public RemoteGroups(RemoteCluster cluster, boolean requireStable) {
        this.cluster = cluster;
        this.requireStable = requireStable;
    }

    /// Reads the matching groups from the brokers that list them. FindCoordinator is avoided, since
    /// it would create the offsets topic on a source that has none. Share groups are omitted.
    public CompletableFuture<Results<String, Map<TopicPartition, Committed>>> read(
            Selection selection) {
        return list(selection, false).thenCompose(_ -> fetchAll(ordinaryGroups()));
    }

    /// Like [#read], but asks every broker, and includes the start offsets of share groups.
    public CompletableFuture<Results<String, Map<TopicPartition, Committed>>> readWithShareGroups(
            Predicate<String> selection) {
        return list(selection, true).thenCompose(_ -> fetchAll(coordinators.keySet()));
    }

    /// Lists the matching groups, without share groups, from the brokers of the current metadata.
    CompletableFuture<List<String>> names(Predicate<String> selection) {
        return completedFuture(cluster.view())
                .thenCompose(view -> list(view, selection, false))
                .thenApply(_ -> ordinaryGroups());
    }

    private List<String> ordinaryGroups() {
        return coordinators.keySet().stream().filter(group -> !isShareGroup(group)).toList();
    }

    /// Reads groups that need not exist, without FindCoordinator. Only the first call lists groups.
    ///
    /// A group is also unlisted while its coordinator changes, or if the user may not describe it.
    /// So all brokers are asked for it, and only its coordinator can report that it has no offsets.
    CompletableFuture<Results<String, Map<TopicPartition, Committed>>> readFromCoordinators(
            List<String> groups) {
        if (listing == null) {
            listing = names(_ -> true);
        }
        var results = new Results<String, Map<TopicPartition, Committed>>();
        return listing.thenCompose(_ ->
                        Futures.all(
                                possibleCoordinators(groups).entrySet(),
                                each -> readAt(each.getKey(), each.getValue(), results)))
                .thenApply(_ -> {
                    results.errors().keySet().removeAll(results.values().keySet());
                    return results;
                });
    }

    private Map<PeerAddress, List<String>> possibleCoordinators(List<String> groups) {
        var byBroker = new LinkedHashMap<PeerAddress, List<String>>();
        for (String group : groups) {
            Collection<PeerAddress> brokers =
                    coordinators.get(group) instanceof PeerAddress known
                            ? List.of(known)
                            : candidates(cluster.view(), false);
            brokers.forEach(
                    each -> byBroker.computeIfAbsent(each, _ -> new ArrayList<>()).add(group));
        }
        return byBroker;
    }

    private CompletableFuture<?> readAt(
            PeerAddress broker,
            List<String> groups,
            Results<String, Map<TopicPartition, Committed>> results) {
        var reader = new RemoteGroups(cluster);
        for (String group : groups) {
            reader.coordinators.put(group, broker);
            reader.protocolTypes.put(group, protocolTypes.getOrDefault(group, ""));
        }
        return reader.fetchAll(groups)
                .thenAccept(read -> {
                    results.values().putAll(read.values());
                    read.errors()
                            .forEach((group, error) ->
                                    results.errors()
                                            .merge(
                                                    group,
                                                    error,
                                                    (first, next) ->
                                                            first.code()
                                                                            == ErrorCode
                                                                                    .NOT_COORDINATOR
                                                                    ? next
                                                                    : first));
                });
    }

    /// Returns all groups that were listed, also those that do not match.
    public Set<String> listed() {
        return Collections.unmodifiableSet(listed);
    }

    /// Returns the protocol type of each matching group that was listed.
    Map<String, String> protocolTypes() {
        return Collections.unmodifiableMap(protocolTypes);
    }

    /// Returns the matching share groups that were listed.
    public Set<String> shareGroups() {
        return protocolTypes.keySet().stream()
                .filter(this::isShareGroup)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean isShareGroup(String group) {
        return SHARE.equals(protocolTypes.get(group));
    }

    /// Returns the expressions of `selection` that match none of `groups`. The default is never
    /// among them, because a cluster need not have groups.
    public static List<String> unmatched(Selection selection, Collection<String> groups) {
        return selection.unmatched(groups).stream()
                .filter(expression -> !expression.equals(Selection.ALL.toString()))
                .toList();
    }

    private CompletableFuture<?> list(Predicate<String> selection, boolean asksAll) {
        return cluster.refresh().thenCompose(view -> list(view, selection, asksAll));
    }

    private CompletableFuture<?> list(
            RemoteMetadata view, Predicate<String> selection, boolean asksAll) {
        return Futures.all(candidates(view, asksAll), broker -> list(broker, selection));
    }

    /// Returns the brokers to list groups from: only the leaders of the offsets topic, so that an
    /// unreachable broker without groups blocks nothing. With `asksAll`, returns all brokers, so
    /// that stale metadata cannot hide a group.
    private Collection<PeerAddress> candidates(RemoteMetadata view, boolean asksAll) {
        var leaders = new LinkedHashSet<PeerAddress>();
        for (var partition : view.partitions(List.of(InternalTopics.GROUP_OFFSETS))) {
            PeerAddress leader = view.leaderAddress(partition);
            if (leader == null) {
                throw cannotList(partition + " has no leader");
            }
            leaders.add(leader);
        }
        return asksAll || leaders.isEmpty() ? view.brokers().values() : leaders;
    }

    private CompletableFuture<?> list(PeerAddress broker, Predicate<String> selection) {
        return cluster.send(broker, Apis.LIST_GROUPS, _ -> new ListGroupsRequest())
                .thenAccept(response -> {
                    if (response.errorCode() != 0) {
                        throw cannotList(
                                broker + " returned " + ErrorCode.of(response.errorCode()));
                    }
                    for (var group : response.groups()) {
                        if (MirrorNote.isNoteGroup(group.groupId())) {
                            continue;
                        }
                        listed.add(group.groupId());
                        if (selection.test(group.groupId())) {
                            protocolTypes.put(group.groupId(), group.protocolType());
                            coordinators.put(group.groupId(), broker);
                            states.put(group.groupId(), group.groupState());
                        }
                    }
                });
    }

    private MirrorException cannotList(String reason) {
        return new MirrorException("Cannot list the groups of the " + cluster + ": " + reason);
    }

    /// Finds the coordinators of groups on the target, and reads their offsets. The groups need not
    /// exist.
    ///
    /// @param shareGroups the groups to read as share groups
    CompletableFuture<Results<String, Map<TopicPartition, Committed>>> find(
            List<String> groups, Set<String> shareGroups) {
        groups.stream().filter(shareGroups::contains).forEach(id -> protocolTypes.put(id, SHARE));
        return cluster.sendToAny(
                        Apis.FIND_COORDINATOR,
                        _ -> new FindCoordinatorRequest().coordinatorKeys(groups))
                .thenCompose(response -> {
                    for (var each : response.coordinators()) {
                        if (each.errorCode() == 0) {
                            coordinators.put(each.key(), new PeerAddress(each.host(), each.port()));
                        } else {
                            offsets.fail(each.key(), ErrorCode.of(each.errorCode()), null);
                        }
                    }
                    return fetchAll(groups);
                });
    }

    PeerAddress coordinator(String group) {
        return requireNonNull(coordinators.get(group));
    }

    /// Returns for each group whether it has members. The groups must come from [#read].
    public CompletableFuture<Results<String, Boolean>> haveMembers(Collection<String> groups) {
        var results = new Results<String, Boolean>();
        // Use the state from ListGroups if there is one, because DescribeGroups knows only classic
        // groups. Before Kafka 2.6 there is none, so such groups are described.
        var unknown = new ArrayList<String>();
        for (String group : groups) {
            String state = states.getOrDefault(group, "");
            if (state.isEmpty()) {
                unknown.add(group);
            } else {
                results.values().put(group, !state.equals("Empty") && !state.equals("Dead"));
            }
        }
        return RemoteCluster.scatter(
                unknown,
                coordinators::get,
                results,
                (broker, batch) -> describe(broker, batch, results));
    }

    private CompletableFuture<?> describe(
            PeerAddress broker, List<String> groups, Results<String, Boolean> results) {
        return cluster.send(
                        broker,
                        Apis.DESCRIBE_GROUPS,
                        _ -> new DescribeGroupsRequest().groups(groups))
                .thenAccept(response -> {
                    for (var each : response.groups()) {
                        results.add(
                                each.groupId(), each.errorCode(), null, !each.members().isEmpty());
                    }
                });
    }

    private CompletableFuture<Results<String, Map<TopicPartition, Committed>>> fetchAll(
            Collection<String> groups) {
        return RemoteCluster.scatter(groups, coordinators::get, offsets, this::fetchByType)
                .whenComplete(
                        (_, _) -> offsets.errors().keySet().forEach(offsets.values()::remove));
    }

    private CompletableFuture<?> fetchByType(PeerAddress broker, List<String> groups) {
        List<String> shared = groups.stream().filter(this::isShareGroup).toList();
        List<String> others = groups.stream().filter(group -> !isShareGroup(group)).toList();
        return Futures.inBatches(others, GROUPS_PER_REQUEST, batch -> fetch(broker, batch))
                .thenCompose(_ ->
                        Futures.inBatches(
                                shared,
                                GROUPS_PER_REQUEST,
                                batch -> ShareOffsets.fetch(cluster, broker, batch, offsets)));
    }

    /// Fetches the offsets of groups from their coordinator. Before Kafka 3.0, an OffsetFetch
    /// request holds only one group, so the other groups then follow in pipelined requests.
    private CompletableFuture<?> fetch(PeerAddress broker, List<String> groups) {
        return cluster.send(broker, Apis.OFFSET_FETCH, version -> request(version, groups))
                .thenCompose(response -> {
                    List<String> rest =
                            response.groups().isEmpty()
                                    ? groups.subList(1, groups.size())
                                    : List.of();
                    addResponse(groups.getFirst(), response);
                    return Futures.all(rest, group -> fetch(broker, List.of(group)));
                });
    }

    private OffsetFetchRequest request(short version, List<String> groups) {
        var request =
                new OffsetFetchRequest()
                        .requireStable(requireStable && version >= REQUIRE_STABLE_SINCE);
        if (version < BATCHED_SINCE) {
            return request.groupId(groups.getFirst()).topics(null);
        }
        List<RawTaggedField> tags = cluster.isSource() ? List.of() : OffsetOrigin.query();
        return request.groups(
                groups.stream()
                        .map(id ->
                                new OffsetFetchRequestGroup()
                                        .groupId(id)
                                        .topics(null)
                                        .unknownTaggedFields(tags))
                        .toList());
    }

    private void addResponse(String first, OffsetFetchResponse response) {
        if (response.groups().isEmpty()) {
            offsets.add(first, response.errorCode(), null, new TreeMap<>());
        }
        for (var topic : response.topics()) {
            for (var each : topic.partitions()) {
                var offset =
                        new Committed(
                                each.committedOffset(),
                                requireNonNullElse(each.metadata(), ""),
                                each.committedLeaderEpoch());
                add(first, topic.name(), each.partitionIndex(), each.errorCode(), offset);
            }
        }
        for (var group : response.groups()) {
            offsets.add(group.groupId(), group.errorCode(), null, new TreeMap<>());
            for (var topic : group.topics()) {
                for (var each : topic.partitions()) {
                    var offset =
                            new Committed(
                                    each.committedOffset(),
                                    requireNonNullElse(each.metadata(), ""),
                                    each.committedLeaderEpoch(),
                                    OffsetOrigin.find(each.unknownTaggedFields()));
                    add(
                            group.groupId(),
                            topic.name(),
                            each.partitionIndex(),
                            each.errorCode(),
                            offset);
                }
            }
        }
    }

    private void add(String group, String topic, int index, short error, Committed committed) {
        var known = offsets.values().get(group);
        if (error != 0) {
            offsets.fail(group, ErrorCode.of(error), null);
        } else if (known != null && (committed.offset() >= 0 || MirrorNote.isNoteGroup(group))) {
            known.put(new TopicPartition(topic, index), committed);
        }
    }
}
