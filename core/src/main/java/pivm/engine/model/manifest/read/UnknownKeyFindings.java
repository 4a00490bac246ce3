package pivm.engine.model.manifest.read;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import pivm.engine.model.manifest.Finding;

/**
 * Reports keys and values that are missing from PIVM's tables. Some of them are newer than the
 * tables. Others are obsolete: Proxmox keeps them in existing configs but refuses to set them.
 *
 * <p>For a new guest, such values are errors. For an existing guest, a value is valid if the guest
 * already has exactly that value, which can only be checked during planning. Such values are never
 * written.
 */
public final class UnknownKeyFindings {
  private final Findings findings;
  private final BooleanSupplier guestExists;
  private final SortedMap<String, Finding> all = new TreeMap<>();

  /**
   * @param guestExists tests if the guest exists; only called for a questionable value
   */
  public UnknownKeyFindings(Findings findings, BooleanSupplier guestExists) {
    this.findings = findings;
    this.guestExists = guestExists;
  }

  /**
   * Reports a questionable value for a key.
   *
   * @return true if the setting is kept anyway
   */
  boolean keep(String key, int offset, String message) {
    boolean exists = guestExists.getAsBoolean();
    if (exists) {
      all.putIfAbsent(key, findings.finding(Finding.Severity.WARNING, offset, message));
    } else {
      findings.error(offset, message);
    }
    return exists;
  }

  /** Reports settings that conflict with each other. */
  void contradiction(ContradictionCheck contradiction, int offset) {
    if (guestExists.getAsBoolean()) {
      Finding finding = findings.finding(Finding.Severity.WARNING, offset, contradiction.message());
      contradiction.keys().forEach(key -> all.putIfAbsent(key, finding));
    } else {
      findings.error(offset, contradiction.message());
    }
  }

  SortedMap<String, Finding> all() {
    return all;
  }
}
