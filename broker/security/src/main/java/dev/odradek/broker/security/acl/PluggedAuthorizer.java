package dev.odradek.broker.security.acl;

import dev.odradek.broker.config.Listener;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.wire.message.CreateAclsRequest;
import dev.odradek.wire.message.CreateAclsResponse;
import dev.odradek.wire.message.DeleteAclsRequest;
import dev.odradek.wire.message.DeleteAclsResponse;
import dev.odradek.wire.message.DescribeAclsRequest;
import dev.odradek.wire.message.DescribeAclsResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/// An authorizer of the user's, for one role of the node. It keeps its rules where it wants, be it
/// in the cluster's metadata. All of this may block.
public interface PluggedAuthorizer extends Authorizer {
    /// What it is told of the node.
    ///
    /// @param listeners of the role, as they are advertised
    /// @param earlyListeners names of those that open before the rules are read
    record Node(String clusterId, int id, List<Listener> listeners, List<String> earlyListeners) {}

    /// Changes the access control list in the cluster's metadata.
    interface Acls {
        /// @param reply called once, on any thread
        void create(CreateAclsRequest request, Consumer<CreateAclsResponse> reply);

        /// @param reply called once, on any thread
        void delete(DeleteAclsRequest request, Consumer<DeleteAclsResponse> reply);
    }

    /// Begins to read its rules.
    ///
    /// @return by the name of each listener what completes when that may open
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException when it cannot
    Map<String, CompletionStage<Void>> start(Node node);

    /// Takes over the access control list, if it keeps its rules there; on the metadata queue.
    void onImage(ImageDelta delta, ClusterImage image);

    /// Gives it the way to that list; on controllers only.
    void changeBy(Acls acls);

    /// Answers a client that may see the rules.
    DescribeAclsResponse describe(DescribeAclsRequest request);

    /// Answers a client that may add rules.
    ///
    /// @param reply called once, on any thread
    void create(Client client, CreateAclsRequest request, Consumer<CreateAclsResponse> reply);

    /// Answers a client that may delete rules.
    ///
    /// @param reply called once, on any thread
    void delete(Client client, DeleteAclsRequest request, Consumer<DeleteAclsResponse> reply);
}
