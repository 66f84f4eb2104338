package dev.odradek.broker.console.records;

/// Tests whether bytes contain a search term. An instance is used by one thread at a time.
interface ByteMatcher {
    ByteMatcher ANY = (_, _, _) -> true;

    boolean isFoundIn(byte[] bytes, int from, int until);

    default ByteMatcher or(ByteMatcher other) {
        return (bytes, from, until) ->
                isFoundIn(bytes, from, until) || other.isFoundIn(bytes, from, until);
    }
}
