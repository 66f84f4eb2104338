package dev.odradek.broker.request.security;

import dev.odradek.broker.config.DelegationTokens;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.replica.PartitionIoPart;
import java.util.List;

/// The handlers of this package that only a broker has.
public record BrokerSecurityHandlers(NodeContext node, PartitionIoPart io) implements NodePart {

    @Override
    public List<RequestHandler<?, ?>> handlers() {
        return List.of(
                new DescribeDelegationTokenHandler(
                        node::image, DelegationTokens.secret(node.config()), io.requestWorkers()),
                new DescribeClientQuotasHandler(node::image));
    }
}
