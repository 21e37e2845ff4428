package io.nexusd.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.commons.support.AnnotationSupport.findRepeatableAnnotations;
import static org.junit.platform.commons.support.AnnotationSupport.isAnnotated;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** Assigns tests to the parts of CI by their names and tags, as the pom and the scripts do. */
public final class Tiers {
    public static final Path RELEASE = Path.of(".ci", "release");

    /** An execution of Failsafe, with the part of {@code .ci/release} that runs it. */
    private record Execution(String part, List<String> groups, List<String> excludedGroups) {
        static Execution parse(String xml) {
            String part = xml.contains("${release-tier.skip}")
                    ? words(xml, "<id>(.*?)<").get(0)
                    : "run";
            return new Execution(part, words(xml, "<groups>(.*?)<"), words(xml, "<excludedGroups>(.*?)<"));
        }

        boolean selects(List<String> tags) {
            return (groups.isEmpty() || !Collections.disjoint(groups, tags))
                    && Collections.disjoint(excludedGroups, tags);
        }
    }

    private Tiers() {}

    /** Returns the part that runs each test of the project of this class, and fails unless each test has exactly one part. */
    public static List<String> partsOfTestsBeside(Class<?> anchor) throws Exception {
        List<Execution> executions = Stream.of(
                        Files.readString(Path.of("maven/program/pom.xml")).split("</?execution>", -1))
                .filter(xml -> xml.contains("<goal>integration-test</goal>"))
                .map(Execution::parse)
                .toList();
        List<String> parts = words(Files.readString(RELEASE), "\nall=\\((.*?)\\)");
        List<String> used = new ArrayList<>();

        for (Class<?> type : ReflectionSupport.findAllClassesInClasspathRoot(
                anchor.getProtectionDomain().getCodeSource().getLocation().toURI(),
                type -> !Modifier.isAbstract(type.getModifiers()),
                name -> true)) {
            for (Method test :
                    AnnotationSupport.findAnnotatedMethods(type, Testable.class, HierarchyTraversalMode.TOP_DOWN)) {
                List<String> own = partsOf(type, test, executions);
                assertThat(own)
                        .as(
                                "the parts that run %s: name its class *Test or *IT, and use only the tags of maven/program/pom.xml, on an *IT",
                                test)
                        .hasSize(1)
                        .isSubsetOf(parts);
                used.addAll(own);
            }
        }
        return used;
    }

    private static List<String> partsOf(Class<?> type, Method test, List<Execution> executions) {
        List<AnnotatedElement> scopes = new ArrayList<>(List.of(test, type));
        Class<?> outer = type;
        while (isAnnotated(outer, Nested.class)) {
            outer = outer.getEnclosingClass();
            scopes.add(outer);
        }
        List<String> tags = scopes.stream()
                .flatMap(scope -> findRepeatableAnnotations(scope, Tag.class).stream())
                .map(Tag::value)
                .toList();
        List<String> known =
                executions.stream().flatMap(each -> each.groups().stream()).toList();
        if (outer.isMemberClass()
                || !known.containsAll(tags)
                || scopes.stream().anyMatch(scope -> isAnnotated(scope, Disabled.class))) {
            return List.of();
        }
        if (tags.contains("load")) {
            assertThat(scopes)
                    .as("%s has the tag load, and needs @LongRun to stay out of `mvn verify`", test)
                    .anyMatch(scope -> isAnnotated(scope, LongRun.class) || isAnnotated(scope, ReleaseRun.class));
        }
        String name = outer.getName();
        if (name.startsWith("io.nexusd.k8s.cluster.") && name.endsWith("IT")) {
            return name.endsWith("KubeIT") ? List.of("kubernetes") : List.of();
        }
        if (name.endsWith("IT")) {
            return executions.stream()
                    .filter(each -> each.selects(tags))
                    .map(Execution::part)
                    .toList();
        }
        return name.endsWith("Test") && tags.isEmpty() ? List.of("run") : List.of();
    }

    private static List<String> words(String text, String pattern) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .flatMap(match -> Stream.of(match.group(1).split("[, ]", -1)))
                .toList();
    }
}
