package io.nexusd.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.pitest.bytecode.analysis.ClassTree;
import org.pitest.classinfo.ClassByteArraySource;
import org.pitest.classinfo.ClassName;
import org.pitest.classpath.ClassloaderByteArraySource;
import org.pitest.classpath.CodeSource;
import org.pitest.coverage.NoCoverage;
import org.pitest.mutationtest.build.MutationInterceptor;
import org.pitest.mutationtest.config.PluginServices;
import org.pitest.mutationtest.config.ReportOptions;
import org.pitest.mutationtest.config.SettingsFactory;
import org.pitest.mutationtest.engine.Mutater;
import org.pitest.mutationtest.engine.MutationDetails;
import org.pitest.mutationtest.engine.gregor.GregorMutater;
import org.pitest.mutationtest.engine.gregor.config.Mutator;
import org.pitest.mutationtest.incremental.NullHistory;

/** The mutants of jobs, retained messages and the merge of sessions, from the default operators and filters of PIT. */
final class Population {
    private static final List<String> WHOLE = List.of(
            "io.nexusd.core.jobs.",
            "io.nexusd.core.retained.",
            "io.nexusd.core.roaming.RivalEpochs",
            "io.nexusd.core.roaming.Endings",
            "io.nexusd.core.session.storage.PassedMessages");
    /** Of these classes, only the methods that merge are mutated. */
    private static final List<String> MERGING = List.of(
            "io.nexusd.core.session.durable.NamedSubscription",
            "io.nexusd.core.session.durable.HeldSubscription",
            "io.nexusd.frontend.mqtt.SessionCodec",
            "io.nexusd.frontend.mqtt.SessionTable",
            "io.nexusd.frontend.mqtt.ClientFilters");

    private final ClassByteArraySource classes = ClassloaderByteArraySource.fromContext();
    private final Mutater mutater = new GregorMutater(classes, method -> true, Mutator.newDefaults());
    private final List<Mutant> mutants = new ArrayList<>();
    private final Map<String, Integer> nameCounts = new HashMap<>();

    Population() throws IOException {
        ReportOptions options = new ReportOptions();
        options.setClassPathElements(List.of("target/classes"));
        options.setTargetClasses(Stream.concat(WHOLE.stream().map(prefix -> prefix + "*"), MERGING.stream())
                .toList());
        SettingsFactory settings = new SettingsFactory(options, PluginServices.makeForContextLoader());
        CodeSource code = settings.createCodeSource(options.getMutationClassPaths());
        MutationInterceptor filters = settings.getInterceptor()
                .createInterceptor(options, new NoCoverage(), classes, mutation -> List.of(), code, new NullHistory());
        filters.initialise(code);
        for (ClassName type : new TreeSet<>(code.getCodeUnderTestNames())) {
            List<MutationDetails> found = new ArrayList<>(mutater.findMutations(type));
            found.removeIf(each -> MERGING.contains(type.asJavaName())
                    && !each.getMethod().matches(".*(merge|absorb|continueStandby).*"));
            filters.begin(ClassTree.fromBytes(original(type.asJavaName())));
            add(type, filters.intercept(found, mutater));
            filters.end();
        }
    }

    private void add(ClassName type, Collection<MutationDetails> found) throws IOException {
        String outer = type.asInternalName().replaceAll("\\$.*", "");
        List<String> lines = Files.readAllLines(Path.of("src/main/java", outer + ".java"));
        for (MutationDetails each : found.stream()
                .sorted(Comparator.comparingInt(MutationDetails::getLineNumber).thenComparing(MutationDetails::getId))
                .toList()) {
            String name = "%s %s `%s`"
                    .formatted(
                            Path.of(outer).getFileName(),
                            Mutant.operator(each),
                            lines.get(each.getLineNumber() - 1).strip());
            int count = nameCounts.merge(name, 1, Integer::sum);
            mutants.add(new Mutant(mutants.size(), count == 1 ? name : name + " " + count, each));
        }
    }

    List<Mutant> all() {
        return mutants;
    }

    byte[] original(String className) {
        return classes.getBytes(className).orElseThrow();
    }

    byte[] mutated(Mutant mutant) {
        return mutater.getMutation(mutant.details().getId()).getBytes();
    }
}
