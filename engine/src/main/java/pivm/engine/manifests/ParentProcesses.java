package pivm.engine.manifests;

import java.util.Optional;
import java.util.stream.Stream;

/** The processes above this one, which tell how it was started where its environment doesn't. */
public final class ParentProcesses {
  private ParentProcesses() {}

  /** Returns them, beginning with the parent. */
  public static Stream<ProcessHandle> all() {
    return Stream.iterate(
            ProcessHandle.current().parent(),
            Optional::isPresent,
            one -> one.flatMap(ProcessHandle::parent))
        .flatMap(Optional::stream);
  }
}
