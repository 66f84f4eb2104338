package dev.odradek.broker.request.security;

import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.node.ControllerChannels;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import java.util.ArrayList;
import java.util.List;

/// The handlers that every node has for SASL, SCRAM credentials and delegation tokens.
public record CredentialHandlers(NodeContext node, ControllerChannels controller)
        implements NodePart {

    @Override
    public List<RequestHandler<?, ?>> handlers() {
        List<RequestHandler<?, ?>> handlers = new ArrayList<>(UnexpectedSaslHandler.all());
        handlers.addAll(DelegationTokenHandler.all(controller.awaitingApplied()));
        handlers.add(new DescribeUserScramCredentialsHandler(node::image));
        return handlers;
    }
}
