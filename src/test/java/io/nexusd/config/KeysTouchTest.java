package io.nexusd.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.nexusd.bus.Component;
import io.nexusd.config.keys.Keys;
import io.nexusd.config.keys.SecurityKeys;
import io.nexusd.model.Settings;
import io.nexusd.testkit.LongRun;
import java.lang.reflect.RecordComponent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Compares the components that each key declares with the compiled code: exactly these read its value, and each of them receives
 * CONFIG_CHANGED.
 */
@LongRun
class KeysTouchTest {
    private static JavaClasses production;

    @BeforeAll
    static void load() {
        production = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                // Generated classes are large, and use nothing of the daemon.
                .withImportOption(location -> !location.contains("/io/nexusd/proto/"))
                .importPackages("io.nexusd");
    }

    /** The heap has no room for this model beside that of a later test. */
    @AfterAll
    static void release() {
        production = null;
    }

    @Test
    void shouldDeclareTheComponentsThatReadEachKey() {
        Map<String, String> declared = new TreeMap<>();
        Keys.ALL.forEach(key -> declared.put(key.path(), String.join(", ", new TreeSet<>(key.readers()))));
        Map<String, String> read = new TreeMap<>();
        readers().forEach((path, components) -> read.put(path, String.join(", ", components)));
        assertThat(read).isEqualTo(declared);
    }

    @Test
    void shouldSendChangesToEveryComponentThatReadsKeys() {
        Set<String> listening = production.stream()
                .filter(type -> type.getFieldAccessesFromSelf().stream()
                        .anyMatch(access -> access.getTarget().getName().equals("CONFIG_CHANGED")))
                .flatMap(type -> components(type).stream())
                .collect(Collectors.toSet());
        Set<String> touched =
                Keys.ALL.stream().flatMap(key -> key.readers().stream()).collect(Collectors.toSet());
        // Config itself sends the changes.
        touched.remove("config");
        assertThat(listening).containsAll(touched);
    }

    /** Returns the packages that call the accessor of each key in {@link Settings}, in the order of the keys. */
    private static Map<String, Set<String>> readers() {
        List<String> accessors = new ArrayList<>();
        accessors(Settings.class, accessors);
        assertThat(accessors).as("a value for each key, in their order").hasSize(Keys.ALL.size());
        Map<String, Set<String>> readers = new LinkedHashMap<>();
        Map<String, Set<JavaClass>> callers = new HashMap<>();
        for (JavaClass type : production) {
            Stream.concat(type.getMethodCallsFromSelf().stream(), type.getMethodReferencesFromSelf().stream())
                    .forEach(use -> callers.computeIfAbsent(name(use), method -> new HashSet<>())
                            .add(type));
        }
        for (int i = 0; i < accessors.size(); i++) {
            Set<String> components = new TreeSet<>();
            callers.getOrDefault(accessors.get(i), Set.of()).forEach(type -> components.addAll(components(type)));
            readers.put(Keys.ALL.get(i).path(), components);
        }
        addIndirect(readers);
        return readers;
    }

    /** Multicast is enabled by a method of the settings that reads three keys. */
    private static void addIndirect(Map<String, Set<String>> readers) {
        Set<String> askers = callersOf(Settings.class, "multicastOn");
        readers.get("data.dir").addAll(callersOf(Settings.Data.class, "hasDirectory"));
        List.of("discovery.multicast.enabled", "peers.static", "peers.dns")
                .forEach(path -> readers.get(path).addAll(askers));
        // Config reads these files.
        SecurityKeys.FILES.forEach(key -> readers.get(key.path()).add("config"));
        // Any change of this section reopens the sockets.
        readers.forEach((path, components) -> {
            if (path.startsWith("discovery.multicast.")) {
                assertThat(components).as(path).contains("mesh.discovery");
            }
        });
    }

    private static Set<String> callersOf(Class<?> owner, String method) {
        Set<String> askers = new TreeSet<>();
        for (JavaClass type : production) {
            if (type.getMethodCallsFromSelf().stream()
                    .anyMatch(call -> name(call).equals(owner.getName() + "." + method))) {
                askers.addAll(components(type));
            }
        }
        return askers;
    }

    private static void accessors(Class<?> record, List<String> accessors) {
        for (RecordComponent component : record.getRecordComponents()) {
            if (component.getType().isRecord()) {
                accessors(component.getType(), accessors);
            } else {
                accessors.add(record.getName() + "." + component.getName());
            }
        }
    }

    private static String name(JavaAccess<?> call) {
        return call.getTargetOwner().getName() + "." + call.getTarget().getName();
    }

    /** Returns the component of a class, or for a class of a shared package the components that use it. */
    private static Set<String> components(JavaClass type) {
        Set<String> components = new TreeSet<>();
        Set<JavaClass> reached = new HashSet<>(Set.of(type));
        Deque<JavaClass> open = new ArrayDeque<>(reached);
        while (!open.isEmpty()) {
            JavaClass next = open.poll();
            Optional<String> component = componentOf(next.getPackageName().replace("launch.sidecar", "frontend.grpc"));
            component.ifPresent(components::add);
            if (component.isEmpty()) {
                next.getDirectDependenciesToSelf().stream()
                        .map(Dependency::getOriginClass)
                        .filter(reached::add)
                        .forEach(open::add);
            }
        }
        return components;
    }

    private static Optional<String> componentOf(String packageName) {
        return Stream.of(Component.values())
                .map(component -> component.name().toLowerCase(Locale.ROOT).replace('_', '.'))
                .filter(component -> (packageName + ".").startsWith("io.nexusd." + component + "."))
                .findFirst();
    }
}
