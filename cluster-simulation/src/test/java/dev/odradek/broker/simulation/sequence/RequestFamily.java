package dev.odradek.broker.simulation.sequence;

import java.util.List;

/// Draws the requests of one part of the protocol. No request may depend on an earlier response, so
/// a family obtains its IDs when it is created, and predicts epochs and sequence numbers. A wrong
/// prediction only produces an error, which both runs must then have.
interface RequestFamily {
    /// Adds one request, or a few that belong together.
    void draw(Steps steps);

    /// Returns requests that read the state that this family changes.
    List<Step<?, ?>> inspections();
}
