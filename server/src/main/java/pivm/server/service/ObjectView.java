package pivm.server.service;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Why an object other than a guest has its values, and how it differs from its entry.
 *
 * @param name as in addresses and forms: {@code storage/nas}
 * @param differences what an apply would do to it
 * @param answers true if the user may resolve them
 * @param ignorable true if some of its fields differ
 * @param followed true if the cluster follows git; otherwise nothing can be proposed
 */
public record ObjectView(
    String name,
    String title,
    List<String> differences,
    ReasonTable reasons,
    boolean answers,
    boolean ignorable,
    boolean followed) {
  public static final String PATH = "/datacenter/why";

  public static String address(String name) {
    return PATH + "?of=" + URLEncoder.encode(name, StandardCharsets.UTF_8);
  }
}
