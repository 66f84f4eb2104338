package dev.odradek.broker.console.records;

/// Tests whether bytes contain a search term. An instance is used by one thread at a time.
interface ByteMatcher {
    boolean isFoundIn(byte[] bytes, int from, int until);
}
