package dev.odradek.broker.simulation.workload.registry;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.json.Json;
import dev.odradek.broker.registry.rest.Permissions;
import dev.odradek.broker.registry.rest.RestRequest;
import dev.odradek.broker.registry.state.Subject;
import dev.odradek.broker.registry.state.VersionKey;
import dev.odradek.broker.simulation.cluster.ClientEvent;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.workload.registry.RegistryHistory.Entry;
import dev.odradek.wire.json.JsonText;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/// Sends random requests to the schema registries of the brokers, and checks the responses. Few
/// subjects and schemas make the requests collide.
final class RegistryClient {
    private static final List<String> SUBJECTS = List.of("a", "b", "c", ":.other:a");
    private static final int VERSIONS_MAX = 3;

    private final SimCluster cluster;
    private final RegistryHistory history;
    private final SplittableRandom random;
    private final Predicate<ClusterNode> isExcused;
    private int schemas;

    /// @param isExcused whether a broker's responses cannot be judged at present
    RegistryClient(SimCluster cluster, RegistryHistory history, Predicate<ClusterNode> isExcused) {
        this.cluster = cluster;
        this.history = history;
        this.random = cluster.newRandom();
        this.isExcused = isExcused;
    }

    void sendAny(ClusterNode node) {
        String subject = SUBJECTS.get(random.nextInt(SUBJECTS.size()));
        switch (random.nextInt(10)) {
            case 0, 1, 2, 3 -> register(node, subject, () -> {});
            case 4 ->
                    delete(
                            node,
                            "/subjects/"
                                    + subject
                                    + "/versions/"
                                    + random.nextInt(1, VERSIONS_MAX + 1));
            case 5, 6 -> delete(node, "/subjects/" + subject);
            default -> list(node, () -> {});
        }
    }

    void register(ClusterNode node, String subject, Runnable onSuccess) {
        String schema =
                "schema " + (random.nextInt(4) == 0 ? random.nextInt(++schemas) : schemas++);
        var body = new TreeMap<String, Object>(Map.of("schema", schema));
        if (subject.equals("b") && random.nextInt(4) == 0) {
            body.put(
                    "references",
                    List.of(
                            new TreeMap<>(
                                    Map.of(
                                            "name",
                                            "n",
                                            "subject",
                                            "a",
                                            "version",
                                            random.nextInt(1, VERSIONS_MAX + 1)))));
        }
        send(
                node,
                new RestRequest(
                        "POST",
                        "/subjects/" + subject + "/versions",
                        Map.of(),
                        JsonText.of(body),
                        false),
                response -> {
                    long id = (Long) requireNonNull(Json.object(response).get("id"));
                    cluster.events.count(ClientEvent.SCHEMA_REGISTERED, 1);
                    onSuccess.run();
                    // A later request in the same batch may have deleted it again.
                    return _ -> history.hasRegistered(subject, id, schema);
                });
    }

    /// Deletes softly, and then often for good.
    private void delete(ClusterNode node, String path) {
        boolean isFinal = random.nextBoolean();
        send(
                node,
                new RestRequest(
                        "DELETE",
                        path,
                        Map.of("permanent", List.of(Boolean.toString(random.nextInt(3) == 0))),
                        "",
                        false),
                _ -> {
                    if (isFinal) {
                        send(
                                node,
                                new RestRequest(
                                        "DELETE",
                                        path,
                                        Map.of("permanent", List.of("true")),
                                        "",
                                        false),
                                _ -> _ -> true);
                    }
                    return _ -> true;
                });
    }

    void list(ClusterNode node, Runnable onSuccess) {
        var query = Map.of("subjectPrefix", List.of(":*:"), "deleted", List.of("true"));
        send(
                node,
                new RestRequest("GET", "/schemas", query, "", true),
                response -> {
                    var listed = new TreeMap<VersionKey, Entry>();
                    for (Object each :
                            (List<?>)
                                    requireNonNull(
                                            Json.object("{\"all\":" + response + "}").get("all"))) {
                        listed.put(
                                RegistryHistory.keyOf((Map<?, ?>) each, Subject.DEFAULT_CONTEXT),
                                Entry.of((Map<?, ?>) each));
                    }
                    onSuccess.run();
                    return listed::equals;
                });
    }

    /// @param onSuccess returns a test for the states that the response describes
    private void send(
            ClusterNode node,
            RestRequest request,
            Function<String, Predicate<Map<VersionKey, Entry>>> onSuccess) {
        int since = history.now();
        boolean wasExcused = isExcused.test(node);
        node.useRegistry(api -> {
            var _ =
                    api.handle(request, Permissions.ALL)
                            .thenAccept(response ->
                                    cluster.operator.execute(() -> {
                                        String exchange =
                                                "%s responds to %s with %s"
                                                        .formatted(node, request, response);
                                        cluster.note(exchange);
                                        if (response.status() == 500) {
                                            throw new AssertionError(exchange);
                                        }
                                        if (response.status() == 200) {
                                            Predicate<Map<VersionKey, Entry>> describes =
                                                    onSuccess.apply(response.body());
                                            if (!wasExcused && !isExcused.test(node)) {
                                                history.checkResponse(since, describes, exchange);
                                            }
                                        }
                                    }));
        });
    }
}
