package dev.odradek.raft.driver;

import dev.odradek.raft.core.Effect;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.RecordBytes;
import java.io.IOException;

/// The faulty methods that planted bugs call instead of the correct ones.
public final class PlantedDriver {
    private PlantedDriver() {}

    public static void countWithoutFlush(LogEffects log) {
        log.flushed();
    }

    public static void leaderAtOnce(ListenerFeed feed, LeaderAndEpoch leader, long epochStart) {
        feed.leader(leader, -1);
    }

    public static ErrorCode anyAddress(QuorumPeers.Outcome outcome) {
        return ErrorCode.NONE;
    }

    public static int anyEpoch(Effect.Request.Fetch fetch) {
        return Integer.MAX_VALUE;
    }

    public static void appendAnyEpoch(LogEffects log, RecordBytes records, int leaderEpoch)
            throws IOException {
        log.appendFetched(records, Integer.MAX_VALUE);
    }
}
