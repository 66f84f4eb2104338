package dev.odradek.groups.share;

import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.UndoLog;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The state of share group `g` after replaying a log, independent of record order.
final class ReplayedShareGroup {
    private final ShareGroupStore store =
            new ShareGroupStore(new GroupDirectory(new UndoLog()), new UndoLog());
    private int end;

    /// @param log the log of the previous call, possibly with more records appended
    /// @return an empty map if there is no share group
    Map<String, Object> state(List<CoordinatorRecord> log) {
        for (; end < log.size(); end++) {
            store.replay(log.get(end), 0);
        }
        var state = new TreeMap<String, Object>();
        ShareGroup group = store.get("g");
        if (group != null) {
            state.put("epochs", group.epochs());
            state.put("state", group.state());
            state.put("targets", Map.copyOf(group.targets()));
            group.members().forEach(member -> state.put(member.memberId(), member));
        }
        return state;
    }
}
