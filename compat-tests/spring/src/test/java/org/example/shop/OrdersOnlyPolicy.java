package org.example.shop;

import java.util.Map;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/// An application's topic policy, which allows only `orders`.
public final class OrdersOnlyPolicy implements CreateTopicPolicy {
    @Override
    public void validate(RequestMetadata request) {
        if (!request.topic().equals("orders")) {
            throw new PolicyViolationException("topic not allowed: " + request.topic());
        }
    }

    @Override
    public void configure(Map<String, ?> settings) {}

    @Override
    public void close() {}
}
