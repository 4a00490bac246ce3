package pivm.engine.model.inventory;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import pivm.proxmox.ProxmoxException;

/**
 * The result of an attempt to read one piece of information. What couldn't be read is never the
 * same as what isn't there.
 */
public sealed interface Reading<T> {

  record Known<T>(T value) implements Reading<T> {}

  /**
   * @param reason a sentence without a full stop: {@code services of lxc 210 can't be read: no
   *     shell on pve-02}
   * @param brief the reason without the guest, for reports that have already named it
   */
  record Unreadable<T>(String reason, String brief) implements Reading<T> {}

  static <T> Reading<T> of(T value) {
    return new Known<>(value);
  }

  static <T> Reading<T> unreadable(String reason) {
    return new Unreadable<>(reason, reason);
  }

  /**
   * Variant for a part of a guest.
   *
   * @param part {@code services}
   * @param subject {@code lxc 210}
   */
  static <T> Reading<T> unreadable(String part, String subject, String cause) {
    String rest = " can't be read: " + cause;
    return new Unreadable<>(part + " of " + subject + rest, part + rest);
  }

  /** Reads something. A failure that every call would have, such as a refused login, is thrown. */
  static <T> Reading<T> attempt(Supplier<T> read) {
    try {
      return of(read.get());
    } catch (ProxmoxException refused) {
      refused.rethrowIfGeneral();
      return unreadable(Objects.toString(refused.getMessage(), "no reason given").strip());
    }
  }

  /**
   * Reads something that may not exist: it is known, absent, or unread.
   *
   * @param absent recognizes the refusal with which Proxmox says that it doesn't exist
   */
  static <T> Reading<Optional<T>> lookUp(Supplier<T> read, Predicate<ProxmoxException> absent) {
    return attempt(() -> {
      try {
        return Optional.of(read.get());
      } catch (ProxmoxException refused) {
        if (refused.concernsAllCalls() || !absent.test(refused)) {
          throw refused;
        }
        return Optional.<T>empty();
      }
    });
  }

  default boolean isKnown() {
    return this instanceof Known<T>;
  }

  default T orElse(T otherwise) {
    return this instanceof Known<T>(T value) ? value : otherwise;
  }

  /** Like {@link #orElse}, but tells what is missing. */
  default T orReport(String subject, Consumer<UnreadPart> unread, T otherwise) {
    if (this instanceof Unreadable<T>(String reason, _)) {
      unread.accept(new UnreadPart(subject, reason));
    }
    return orElse(otherwise);
  }

  /** Names the part of a guest that this reading is about, in case it has failed. */
  default Reading<T> about(String part, String subject) {
    return this instanceof Unreadable<T>(String cause, _) ? unreadable(part, subject, cause) : this;
  }

  default <R> Reading<R> map(Function<T, R> change) {
    return switch (this) {
      case Known<T>(T value) -> of(change.apply(value));
      case Unreadable<T>(String reason, String brief) -> new Unreadable<>(reason, brief);
    };
  }
}
