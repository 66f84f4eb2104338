package dev.odradek.groups.streams;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Assigns the tasks of a streams group to its members (KIP-1357). Called on the coordinator's task
/// queues, for several groups at a time.
public interface TaskAssignor {
    /// The built-in assignor.
    TaskAssignor STICKY =
            new TaskAssignor() {
                @Override
                public String name() {
                    return "sticky";
                }

                @Override
                public Map<String, TaskSet> assign(AssignmentSpec spec) {
                    return StickyTaskAssignor.assign(spec);
                }
            };

    /// Returns the name by which `streams.assignor.name` selects this assignor.
    String name();

    /// @return the tasks by member ID, valid according to [AssignmentSpec#validationError], or null
    ///   if the assignor failed and has logged the reason. A member without an entry gets no tasks
    @Nullable Map<String, TaskSet> assign(AssignmentSpec spec);
}
