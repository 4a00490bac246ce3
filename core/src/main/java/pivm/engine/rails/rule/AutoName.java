package pivm.engine.rails.rule;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The names of guests created by AI assistants: {@code auto-[service]-[vmid]}, which is a valid DNS
 * label.
 */
public final class AutoName {

  /** The tag of these guests. */
  public static final String TAG = "pivm-auto";

  private static final int LONGEST = 40;
  private static final Pattern SERVICE = Pattern.compile("[a-z0-9](?:[a-z0-9-]*[a-z0-9])?");

  private AutoName() {}

  /**
   * Returns the name for a guest that provides the given service.
   *
   * @throws IllegalArgumentException if the service can't be part of a name
   */
  public static String of(String service, int vmid) {
    if (!isService(service)) {
      throw new IllegalArgumentException(
          "'"
              + service
              + "' is not a valid service name: use 1 to "
              + LONGEST
              + " lower-case letters, digits and dashes, without a dash at either end");
    }
    return "auto-" + service + "-" + vmid;
  }

  private static boolean isService(String service) {
    return service.length() <= LONGEST && SERVICE.matcher(service).matches();
  }

  /** True if the name has the required form and ends with the guest's VMID. */
  public static boolean isRight(String name, int vmid) {
    String end = "-" + vmid;
    return name.startsWith("auto-")
        && name.endsWith(end)
        && isService(name.substring(5, Math.max(5, name.length() - end.length())));
  }

  /** True if two guests have such names for the same service. */
  public static boolean isSameService(String name, int vmid, String other, int otherVmid) {
    return isRight(name, vmid)
        && isRight(other, otherVmid)
        && closest(name.substring(0, name.lastIndexOf('-')), otherVmid).equals(other);
  }

  /** Returns the valid name that is most similar to an invalid one. */
  public static String closest(String wrong, int vmid) {
    String label = wrong.toLowerCase(Locale.ROOT).split("\\.", 2)[0];
    String service = label.replaceAll("[^a-z0-9]+", "-");
    service = trim(service);
    service = service.startsWith("auto-") ? service.substring("auto-".length()) : service;
    String end = "-" + vmid;
    service =
        service.endsWith(end) ? service.substring(0, service.length() - end.length()) : service;
    service = trim(service.substring(0, Math.min(LONGEST, service.length())));
    return of(service.isEmpty() ? "guest" : service, vmid);
  }

  private static String trim(String text) {
    int from = 0;
    int to = text.length();
    while (from < to && text.charAt(from) == '-') {
      from++;
    }
    while (to > from && text.charAt(to - 1) == '-') {
      to--;
    }
    return text.substring(from, to);
  }

  /** Says how a guest gets any other name, once it exists. */
  public static String byPerson(int vmid) {
    return "only a person can rename the guest once it exists: pivm guest set "
        + vmid
        + " hostname=NAME --apply";
  }
}
