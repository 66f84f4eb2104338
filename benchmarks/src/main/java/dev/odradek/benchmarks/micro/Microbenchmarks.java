package dev.odradek.benchmarks.micro;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.OptionsBuilder;

/// Runs the microbenchmarks under JMH with its allocation profiler, then prints Odradek's results
/// next to Kafka's. Takes JMH's arguments; the list and help options print their output without
/// running anything.
public final class Microbenchmarks {
    private Microbenchmarks() {}

    /// The system property `odradek.microbenchmarks.json` names the results file, unless `-rff` is
    /// given.
    public static void main(String[] args)
            throws IOException, RunnerException, CommandLineOptionException {
        var commandLine = new CommandLineOptions(args);
        if (commandLine.shouldHelp()
                || commandLine.shouldList()
                || commandLine.shouldListWithParams()
                || commandLine.shouldListProfilers()
                || commandLine.shouldListResultFormats()) {
            org.openjdk.jmh.Main.main(args);
            return;
        }
        var options = new OptionsBuilder().parent(commandLine).addProfiler(GCProfiler.class);
        String json = System.getProperty("odradek.microbenchmarks.json");
        if (json != null && !commandLine.getResult().hasValue()) {
            Path parent = Path.of(json).toAbsolutePath().getParent();
            if (parent != null) {
                Files.createDirectories(parent);
            }
            options.result(json).resultFormat(ResultFormatType.JSON);
        }
        System.out.print(PartTable.of(new Runner(options.build()).run()));
    }
}
