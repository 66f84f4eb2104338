package dev.odradek.broker.security.acl;

import dev.odradek.broker.security.acl.Action.Purpose;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ResourceType;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A request on its way past the [Rules]: they ask here what its client may do, and say what
/// becomes of the rest. What is left goes to the handler, whose response is completed here.
///
/// @param <Q> the request
/// @param <R> the response
final class CheckedRequest<Q extends Message, R extends Message> implements AuthorizationResult<R> {
    private final Api<Q, R> api;
    private final short version;
    private final Q message;
    private final Authorizer authorizer;
    private final Client client;
    private final Cluster cluster;
    private List<Consumer<R>> additions = List.of();
    private @Nullable R refusal;

    /// Answers that came before they were needed.
    private Map<Action, Boolean> foreseen = Map.of();

    /// What rules need to know besides rights.
    ///
    /// @param createsTopics whether a topic that a client names is created on first use
    record Cluster(ClusterImage image, boolean createsTopics) {}

    CheckedRequest(
            Api<Q, R> api,
            short version,
            Q message,
            Authorizer authorizer,
            Client client,
            Cluster cluster) {
        this.api = api;
        this.version = version;
        this.message = message;
        this.authorizer = authorizer;
        this.client = client;
        this.cluster = cluster;
    }

    /// Checks the rules up to the first that refuses the request.
    void check(List<Rule<Q, R>> rules) {
        try {
            for (Rule<Q, R> rule : rules) {
                if (refusal == null && rule.concerns(version) && !isWaived(rule)) {
                    rule.check().of(this);
                }
            }
        } catch (Authorizer.NoAnswerException _) {
            refuse(ErrorCode.UNKNOWN_SERVER_ERROR);
        }
    }

    private boolean isWaived(Rule<Q, R> rule) {
        AclOperation instead = rule.orOnCluster();
        return instead != null
                && may(instead, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME, Purpose.FILTER);
    }

    @Override
    public @Nullable R refusal() {
        return refusal;
    }

    @Override
    public boolean isWhole() {
        return additions.isEmpty();
    }

    @Override
    public R complete(R response) {
        additions.forEach(addition -> addition.accept(response));
        return response;
    }

    // For rules.

    short version() {
        return version;
    }

    Q message() {
        return message;
    }

    Client client() {
        return client;
    }

    Cluster cluster() {
        return cluster;
    }

    boolean may(AclOperation operation, ResourceType resource, String name) {
        return may(operation, resource, name, Purpose.ACCESS);
    }

    boolean may(AclOperation operation, ResourceType resource, String name, Purpose purpose) {
        var action = new Action(operation, resource, name, purpose);
        Boolean known = foreseen.get(action);
        return known == null ? authorizer.allows(client, action) : known;
    }

    /// Asks at once what [#may] will be asked of each element of a list, where one question about
    /// many resources is better than many.
    ///
    /// @param naming tells the name of an element's resource; null when it has none
    <I> void foresee(
            AclOperation operation,
            ResourceType resource,
            Purpose purpose,
            List<I> elements,
            Function<I, @Nullable String> naming) {
        if (!authorizer.mayBlock() || elements.size() < 2) {
            return;
        }
        Map<String, Integer> mentions = new LinkedHashMap<>();
        for (I element : elements) {
            String name = naming.apply(element);
            if (name != null) {
                mentions.merge(name, 1, Integer::sum);
            }
        }
        List<Action> actions = new ArrayList<>(mentions.size());
        mentions.forEach((name, count) ->
                actions.add(new Action(operation, resource, name, purpose, count)));
        List<Boolean> answers = authorizer.allows(client, actions);
        foreseen = new HashMap<>(foreseen);
        for (int i = 0; i < actions.size(); i++) {
            String name = actions.get(i).name();
            foreseen.put(new Action(operation, resource, name, purpose), answers.get(i));
        }
    }

    boolean maySome(AclOperation operation, ResourceType resource) {
        return authorizer.allowsSome(client, operation, resource);
    }

    /// Those operations of a set that the client may do.
    ///
    /// @param operations bit `n` stands for the operation with the number `n`
    int allowed(int operations, ResourceType resource, String name) {
        List<Action> actions = new ArrayList<>(Integer.bitCount(operations));
        for (int left = operations; left != 0; left &= left - 1) {
            var operation = AclOperation.of(Integer.numberOfTrailingZeros(left));
            actions.add(new Action(operation, resource, name, Purpose.DESCRIPTION));
        }
        List<Boolean> answers = authorizer.allows(client, actions);
        int allowed = 0;
        for (int i = 0; i < actions.size(); i++) {
            if (answers.get(i)) {
                allowed |= 1 << actions.get(i).operation().code();
            }
        }
        return allowed;
    }

    /// The name of a topic in a request whose version decides whether topics are identified by name
    /// or by id. Null for an unknown id, including the zero id; see [#topicName(Uuid)].
    ///
    /// @param idsSince first version that uses ids
    @Nullable String topicName(int idsSince, Uuid id, String name) {
        return version >= idsSince ? topicName(id) : name;
    }

    /// The name of the topic with this id, or null if the id is unknown. An unknown id cannot be
    /// authorized. Handlers on a broker keep it unknown with
    /// [dev.odradek.broker.dispatch.RequestContext#mayResolve]; a rule for any other destination
    /// must remove it from the request.
    @Nullable String topicName(Uuid id) {
        TopicImage topic = cluster.image().topics().topic(id);
        return topic == null ? null : topic.name();
    }

    void refuse(ErrorCode error) {
        refusal = complete(refused(error));
    }

    /// The answer to what the request holds now.
    R refused(ErrorCode error) {
        return api.errorReply(message, version, error);
    }

    void answerWith(R response) {
        refusal = response;
    }

    void onResponse(Consumer<R> addition) {
        if (additions.isEmpty()) {
            additions = new ArrayList<>(2);
        }
        additions.add(addition);
    }
}
