package dev.odradek.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.AuthorizationRaces.Outcome;
import dev.odradek.broker.AuthorizationRaces.Row;
import dev.odradek.broker.RacedResources.Resource;
import dev.odradek.broker.net.RawClient;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.SaslAuthenticateRequest;
import dev.odradek.wire.message.SaslHandshakeRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.example.ScriptedAuthorizer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Races every API against the creation and the deletion of its resource, on a whole node.
///
/// The races are deterministic. The authorizer itself has an admin change the resource, and waits
/// until the change is published, so it falls between the check and the action. Each request is
/// repeated with the change at each of its calls to the authorizer, and once without a change.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AuthorizationRaceTest {
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule";
    private static final Pattern ERROR_CODE = Pattern.compile("[eE]rrorCode=(-?\\d+)");
    private static final String MEMBER = new Uuid(1, 2).toString();

    private final RacedResources.PlannedIds ids = new RacedResources.PlannedIds();
    private RunningNode node;
    private Admin admin;
    private RacedResources resources;
    private Resource shared;

    @BeforeAll
    void start(@TempDir Path root) throws Exception {
        node =
                new RunningNode(root)
                        .random(ids)
                        .with(
                                "listeners",
                                "PLAINTEXT://127.0.0.1:0,USERS://127.0.0.1:0,CONTROLLER://127.0.0.1:0")
                        .with(
                                "listener.security.protocol.map",
                                "PLAINTEXT:PLAINTEXT,USERS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT")
                        .with("sasl.enabled.mechanisms", "PLAIN")
                        .with(
                                "listener.name.users.plain.sasl.jaas.config",
                                PLAIN + " required user_admin=\"secret\" user_eve=\"secret\";")
                        .with("authorizer.class.name", ScriptedAuthorizer.class.getName())
                        .with("delegation.token.secret.key", "secret")
                        .with("transaction.state.log.num.partitions", "1")
                        .with("transaction.state.log.replication.factor", "1")
                        .with("transaction.state.log.min.isr", "1")
                        .with("share.coordinator.state.topic.num.partitions", "1")
                        .with("share.coordinator.state.topic.replication.factor", "1")
                        .with("share.coordinator.state.topic.min.isr", "1")
                        .format()
                        .start();
        admin =
                Admin.create(
                        Map.of(
                                "bootstrap.servers",
                                "127.0.0.1:" + node.port("USERS"),
                                "security.protocol",
                                "SASL_PLAINTEXT",
                                "sasl.mechanism",
                                "PLAIN",
                                "sasl.jaas.config",
                                PLAIN + " required username=\"admin\" password=\"secret\";"));
        resources = new RacedResources(admin, ids);
        shared = resources.topic(RacedResources.SHARED_TOPIC);
        shared.create();
        // Creates the internal topics now, so that they do not take a planned ID later.
        resources.next(ResourceType.GROUP).create();
        resources.next(ResourceType.TRANSACTIONAL_ID).create();
    }

    @AfterAll
    void stop() throws IOException {
        admin.close();
        node.close();
        System.getProperties().remove(ScriptedAuthorizer.POLICY);
    }

    Stream<Row> rows() {
        return AuthorizationRaces.all().stream();
    }

    @Test
    void everyServedApiHasARow() throws IOException {
        Set<ApiKey> served = new HashSet<>();
        for (String listener : List.of("PLAINTEXT", "CONTROLLER")) {
            try (var client = new RawClient(node.port(listener))) {
                call(client, Apis.API_VERSIONS, 0, new ApiVersionsRequest())
                        .apiKeys()
                        .forEach(api -> served.add(ApiKey.of(api.apiKey())));
            }
        }
        Stream<Api<?, ?>> covered =
                Stream.concat(rows().map(Row::api), AuthorizationRaces.OPEN.stream());

        assertThat(served)
                .containsExactlyInAnyOrderElementsOf(covered.map(Api::key).distinct().toList());
    }

    @ParameterizedTest
    @MethodSource("rows")
    void creationDuringAuthorizationGrantsNothing(Row row) throws IOException {
        raceAtEachCall(row, false);
    }

    @ParameterizedTest
    @MethodSource("rows")
    void deletionDuringAuthorizationGrantsNothing(Row row) throws IOException {
        raceAtEachCall(row, true);
    }

    private void raceAtEachCall(Row row, boolean existed) throws IOException {
        // A listing calls the authorizer once for each resource that earlier rows have left behind.
        int lastCall = row.outcome() == Outcome.HIDDEN ? 2 : Integer.MAX_VALUE;
        int call = 1;
        while (call <= lastCall && race(row, existed, call)) {
            call++;
        }
    }

    /// Sends the request, and changes the resource during the authorizer's call with this number.
    ///
    /// @param existed whether the resource exists at first, and is deleted rather than created
    /// @return false if the request had fewer calls, so that nothing changed
    private boolean race(Row row, boolean existed, int changeAtCall) throws IOException {
        Resource resource = resources.next(row.type());
        if (existed) {
            resource.create();
        }
        var change = new CompletableFuture<Void>();
        var calls = new AtomicInteger();
        String response =
                send(
                        row,
                        resource,
                        () -> {
                            if (calls.incrementAndGet() == changeAtCall) {
                                run(existed ? resource::delete : resource::create, change);
                            }
                        });
        boolean changed = calls.get() >= changeAtCall;
        if (changed) {
            change.join();
        }

        String what = "change at call %d of %d: %s".formatted(changeAtCall, calls.get(), response);
        if (row.outcome() == Outcome.HIDDEN) {
            assertThat(response).as(what).doesNotContain(resource.name);
            assertThat(errors(response)).as(what).allMatch(ErrorCode.NONE::equals);
        } else if (row.outcome() == Outcome.REJECTED) {
            assertThat(errors(response))
                    .as(what)
                    .containsAnyElementsOf(rejections(row.type(), existed && !changed));
        }
        if (existed != changed) {
            resource.delete();
        } else if (row.type() == ResourceType.TOPIC) {
            resources.assertNoTopic(resource.name);
        }
        return changed;
    }

    private static void run(Runnable change, CompletableFuture<Void> result) {
        try {
            change.run();
            result.complete(null);
        } catch (RuntimeException | AssertionError e) {
            result.completeExceptionally(e);
        }
    }

    private static List<ErrorCode> rejections(ResourceType type, boolean existedThroughout) {
        ErrorCode denied = dev.odradek.metadata.ResourceType.of(type.code()).authorizationError();
        return type == ResourceType.TOPIC && !existedThroughout
                ? List.of(denied, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.UNKNOWN_TOPIC_ID)
                : List.of(denied);
    }

    Stream<Row> rowsWithTopicIds() {
        Set<Api<?, ?>> apis =
                Set.of(
                        Apis.PRODUCE,
                        Apis.FETCH,
                        Apis.SHARE_FETCH,
                        Apis.SHARE_ACKNOWLEDGE,
                        Apis.OFFSET_COMMIT,
                        Apis.TXN_OFFSET_COMMIT,
                        Apis.OFFSET_FETCH);
        return rows().filter(row ->
                apis.contains(row.api())
                        && row.type() == ResourceType.TOPIC
                        && row.version() == row.api().highestVersion());
    }

    @ParameterizedTest
    @MethodSource("rowsWithTopicIds")
    void zeroTopicIdIsUnknownRatherThanUnauthorized(Row row) throws IOException {
        Resource topic = resources.next(ResourceType.TOPIC);
        topic.id = Uuid.ZERO_UUID;

        assertThat(errors(send(row, topic, () -> {})))
                .contains(ErrorCode.UNKNOWN_TOPIC_ID)
                .doesNotContain(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void deletionWithNameAndIdDoesNotRevealTheNameOfTheId() throws IOException {
        Resource topic = resources.next(ResourceType.TOPIC);
        topic.create();
        var row =
                new Row(
                        Apis.DELETE_TOPICS,
                        (short) 6,
                        false,
                        AclOperation.DESCRIBE,
                        ResourceType.TOPIC,
                        Outcome.HIDDEN,
                        request -> request.with("guess", "name"));

        String response = send(row, topic, () -> {});

        assertThat(response).doesNotContain(topic.name);
        assertThat(errors(response)).containsExactly(ErrorCode.INVALID_REQUEST);
        topic.delete();
    }

    /// A request by ID shows whether the ID exists, as in Kafka. An ID cannot be guessed.
    @Test
    void noResponseRevealsTopicToUserWithoutPermissions() throws IOException {
        List<Row> rows =
                rows().filter(row -> row.type() == ResourceType.TOPIC)
                        .map(Row::withoutAnyPermission)
                        .toList();
        Resource topic = resources.next(ResourceType.TOPIC);
        Resource byName = resources.topic(topic.name);
        Resource byId = resources.next(ResourceType.TOPIC);
        byId.id = topic.id;
        var whileMissing = new ArrayList<String>();
        for (Row row : rows) {
            whileMissing.add(send(row, byName, () -> {}));
        }
        topic.create();

        for (int i = 0; i < rows.size(); i++) {
            Row row = rows.get(i);
            // These have no names, and the state of their other topic changes between requests.
            if (!Set.of(Apis.SHARE_FETCH, Apis.SHARE_ACKNOWLEDGE).contains(row.api())) {
                assertThat(send(row, byName, () -> {}))
                        .as("%s", row)
                        .isEqualTo(whileMissing.get(i));
            }
            assertThat(send(row, byId, () -> {})).as("%s", row).doesNotContain(topic.name);
        }
        topic.delete();
    }

    /// Sends the request of a row as a user who has all permissions except that of the row and
    /// those on the cluster and on other users.
    ///
    /// @param onCall runs at each call to the authorizer
    private String send(Row row, Resource resource, Runnable onCall) throws IOException {
        SampleRequest request = sample(row, resource);
        try (var client = new RawClient(node.port(row.atController() ? "CONTROLLER" : "USERS"))) {
            if (!row.atController()) {
                authenticate(client);
            }
            if (row.api().equals(Apis.SHARE_ACKNOWLEDGE)) {
                setPolicy(_ -> true);
                send(
                        client,
                        Apis.SHARE_FETCH,
                        row.version(),
                        request.copy().with(List.of(), "topics"));
                request.with(1, "share_session_epoch");
            }
            setPolicy(action -> {
                onCall.run();
                return isAllowed(row, action.get(0), action.get(1), action.get(2));
            });
            return send(client, row.api(), row.version(), request);
        }
    }

    private static boolean isAllowed(Row row, String operation, String type, String name) {
        boolean isDenied =
                (row.denied() == AclOperation.ALL || operation.equals(row.denied().name()))
                        && type.equals(row.type().name());
        return name.equals(RacedResources.SHARED_TOPIC)
                || !(isDenied || type.equals("CLUSTER") || type.equals("USER"));
    }

    private static void setPolicy(Predicate<List<String>> policy) {
        System.getProperties().put(ScriptedAuthorizer.POLICY, policy);
    }

    private SampleRequest sample(Row row, Resource resource) {
        boolean racesTopic = row.type() == ResourceType.TOPIC || row.type() == ResourceType.CLUSTER;
        String group = row.type() == ResourceType.GROUP ? resource.name : "group";
        String transactionalId =
                row.type() == ResourceType.TRANSACTIONAL_ID ? resource.name : "transaction";
        var request =
                withTopic(new SampleRequest(), racesTopic ? resource : shared)
                        .with(
                                group,
                                "group_id",
                                "group_ids",
                                "groups",
                                "groups_names",
                                "key",
                                "coordinator_keys")
                        .with(
                                transactionalId,
                                "transactional_id",
                                "transactional_ids",
                                "v3_and_below_transactional_id")
                        .with(MEMBER, "member_id")
                        .with((short) 1, "acks")
                        .with((byte) 2, "resource_type")
                        .with(true, "allow_auto_topic_creation")
                        .with(
                                -1,
                                "replica_id",
                                "session_epoch",
                                "current_leader_epoch",
                                "last_fetched_epoch",
                                "generation_id_or_member_epoch")
                        .with(
                                10_000,
                                "timeout_ms",
                                "max_bytes",
                                "partition_max_bytes",
                                "max_records",
                                "response_partition_limit")
                        .with(
                                List.of(),
                                "forgotten_topics_data",
                                "copartition_groups",
                                "acknowledgement_batches")
                        .withNullWhereAllowed("cursor")
                        .withNullWhereAllowed("group_instance_id");
        if (Set.of(Apis.METADATA, Apis.DELETE_TOPICS).contains(row.api())) {
            // Identifies the topic by ID in the versions in which the name is optional.
            request.withNullWhereAllowed("name");
        }
        if (Set.of(Apis.OFFSET_COMMIT, Apis.OFFSET_FETCH).contains(row.api())) {
            request.with("", "member_id").with(-1, "member_epoch");
        }
        if (row.api().equals(Apis.SHARE_ACKNOWLEDGE)) {
            request.with(List.of(new SampleRequest()), "acknowledgement_batches");
        }
        if (Set.of(Apis.FETCH, Apis.SHARE_FETCH, Apis.SHARE_ACKNOWLEDGE).contains(row.api())) {
            // A fetch that names only an unknown ID would not call the authorizer once it has
            // started.
            request.with(List.of(withTopic(request.copy(), shared), request.copy()), "topics");
        }
        row.fields().accept(request);
        return request;
    }

    private static SampleRequest withTopic(SampleRequest request, Resource topic) {
        return request.with(topic.id, "topic_id")
                .with(
                        topic.name,
                        "name",
                        "topic",
                        "topic_name",
                        "topic_names",
                        "resource_name",
                        "subscribed_topic_names",
                        "source_topics");
    }

    private static void authenticate(RawClient client) throws IOException {
        call(client, Apis.SASL_HANDSHAKE, 1, new SaslHandshakeRequest().mechanism("PLAIN"));
        var credentials = new SaslAuthenticateRequest().authBytes("\0eve\0secret".getBytes(UTF_8));
        assertThat(call(client, Apis.SASL_AUTHENTICATE, 1, credentials).errorCode()).isZero();
    }

    private static <Q extends Message> String send(
            RawClient client, Api<Q, ?> api, short version, SampleRequest request)
            throws IOException {
        return call(client, api, version, request.build(api, version)).toString();
    }

    private static <Q extends Message, R extends Message> R call(
            RawClient client, Api<Q, R> api, int version, Q request) throws IOException {
        client.send(api, version, 1, request);
        return client.receive(api, version, 1);
    }

    /// Returns all error codes of a response, at any depth.
    private static List<ErrorCode> errors(String response) {
        return ERROR_CODE
                .matcher(response)
                .results()
                .map(found -> ErrorCode.of(Short.parseShort(found.group(1))))
                .toList();
    }
}
