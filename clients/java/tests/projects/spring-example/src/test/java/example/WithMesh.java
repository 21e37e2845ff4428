package example;

import io.nexusd.junit.NexusdExtension;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest
abstract class WithMesh {
    @RegisterExtension
    static final NexusdExtension MESH = NexusdExtension.nodes(1);

    @DynamicPropertySource
    static void connect(DynamicPropertyRegistry properties) {
        properties.add("nexusd.address", () -> MESH.address(0));
    }
}
