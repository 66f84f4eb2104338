package dev.odradek.compat.harness;

import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Transcripts of tool output about a cluster, with values that vary between runs masked.
public final class ClusterTranscript {
    private static final Pattern ISR = Pattern.compile("(?<=Isr: )[0-9,]+");
    // The all-zero ID means "no directory" and is not masked.
    private static final String DIRECTORY_ID = "(?!A{22})[A-Za-z0-9_-]{22}";

    private ClusterTranscript() {}

    /// Returns a transcript for the cluster. The tools run in the directory of node 1.
    public static Transcript of(Cluster cluster) {
        return new Transcript(
                cluster.member(1).node(),
                cluster.bootstrap(),
                cluster.bootstrapControllers(),
                (tool, line) -> normalize(cluster, tool, line));
    }

    private static String normalize(Cluster cluster, String tool, String line) {
        String normalized = line;
        for (Member member : cluster.members()) {
            normalized =
                    normalized
                            .replace(member.node().bootstrap(), "<address of " + member.id() + ">")
                            .replace(member.controllerAddress(), "<controller " + member.id() + ">")
                            .replace(member.node().dataDirectory().toString(), "<data>");
        }
        normalized =
                normalized
                        .replaceAll("(TopicId: )[A-Za-z0-9_-]{22}", "$1<id>")
                        .replaceAll("(\"directoryId\": \")" + DIRECTORY_ID, "$1<id>")
                        .replaceAll("(LeaderId: +)\\d+", "$1<node>")
                        .replaceAll("((HighWatermark|MaxFollowerLag.*): +)\\d+", "$1<n>")
                        .replaceAll("((Leader)?Epoch: +)\\d+", "$1<n>");
        // The ISR is a set, listed in the order in which replicas caught up.
        normalized =
                ISR.matcher(normalized)
                        .replaceAll(isr ->
                                Arrays.stream(isr.group().split(","))
                                        .sorted()
                                        .collect(Collectors.joining(",")));
        return switch (tool) {
            case "cluster" -> normalized.replaceAll("(127\\.0\\.0\\.1 +)\\d+ +", "$1<port> ");
            case "metadata-quorum" ->
                    normalized
                            .replaceAll("\\s+", " ")
                            .replaceAll(
                                    "^\\d (\\S{22}) \\d+ \\d+ \\d+ \\d+",
                                    "<node> $1 <n> <lag> <ms> <ms>")
                            .replaceAll("^<node> " + DIRECTORY_ID, "<node> <id>");
            default -> normalized;
        };
    }
}
