/// The client with which the features of a broker send requests to any broker of the cluster:
/// [dev.odradek.broker.client.BrokerClient]. It has no threads of its own.
@NullMarked
package dev.odradek.broker.client;

import org.jspecify.annotations.NullMarked;
