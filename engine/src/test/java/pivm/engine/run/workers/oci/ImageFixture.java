package pivm.engine.run.workers.oci;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import pivm.simulator.LocalRegistry;

/** A container that follows an image in a local registry. */
abstract class ImageFixture {
  @TempDir Path folder;
  final LocalRegistry registry = new LocalRegistry();
  ImageWorld world;

  @BeforeEach
  void create() throws InterruptedException {
    world = new ImageWorld(registry, folder);
  }

  @AfterEach
  void end() {
    registry.close();
  }
}
