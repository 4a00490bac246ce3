package pivm.faults;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs test classes in order and exits with 42 after the first failure, or with 0 if all tests
 * pass.
 */
final class UntilOneFails {
  /** Not 1, which is the exit code if Java can't start. */
  static final int FAILED = 42;

  public static void main(String[] classes) {
    for (String name : classes) {
      LauncherFactory.create()
          .execute(
              LauncherDiscoveryRequestBuilder.request().selectors(selectClass(name)).build(),
              new Ending());
    }
    System.exit(0);
  }

  private static final class Ending implements TestExecutionListener {
    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
      if (result.getStatus() == TestExecutionResult.Status.FAILED) {
        System.out.println(test.getDisplayName());
        Runtime.getRuntime().halt(FAILED);
      }
    }
  }

  private UntilOneFails() {}
}
