package pivm.cli.terminal;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/**
 * Handles Ctrl-C until this object is closed. Unlike a shutdown hook, the handler doesn't run when
 * the process ends for any other reason. The signal API is called by reflection, because javac
 * warns about any direct use of the module jdk.unsupported. If that module is missing, Ctrl-C keeps
 * its usual effect.
 */
public final class CtrlC implements AutoCloseable {
  /** The exit code that shells use for an interrupted program: 128 plus the signal's number. */
  public static final int EXIT_CODE = 130;

  private final @Nullable Object previous;

  private CtrlC(@Nullable Object previous) {
    this.previous = previous;
  }

  public static CtrlC runs(Runnable action) {
    InvocationHandler handler =
        (_, method, _) -> {
          if (method.getName().equals("handle")) {
            action.run();
          }
          return null;
        };
    try {
      Class<?>[] type = {Class.forName("sun.misc.SignalHandler")};
      return new CtrlC(
          install(Proxy.newProxyInstance(CtrlC.class.getClassLoader(), type, handler)));
    } catch (ClassNotFoundException absent) {
      return new CtrlC(null);
    }
  }

  /** Returns the previous handler; null if none can be installed. */
  private static @Nullable Object install(Object handler) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      return signal
          .getMethod("handle", signal, Class.forName("sun.misc.SignalHandler"))
          .invoke(null, signal.getConstructor(String.class).newInstance("INT"), handler);
    } catch (ReflectiveOperationException absent) {
      return null;
    }
  }

  @Override
  public void close() {
    if (previous != null) {
      install(previous);
    }
  }
}
