package pivm.server.web;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.server.service.AccessRefused;

/**
 * An address of the page, and what answers it.
 *
 * @param path may contain one placeholder: {@code /guests/{vmid}}
 */
record Route<T>(String path, Pattern pattern, T handler) {

  Route(String path, T handler) {
    this(
        path,
        Pattern.compile(path.replace("{vmid}", "(\\d{1,9})").replaceFirst("\\{[a-z]+}", "([^/]+)")),
        handler);
  }

  /**
   * A route that matches a request.
   *
   * @param id the value of the placeholder; empty if there is none
   */
  record Match<T>(T handler, String id) {}

  /**
   * @throws AccessRefused if no route matches
   */
  static <T> Match<T> find(List<Route<T>> routes, String path) {
    for (Route<T> route : routes) {
      Matcher parts = route.pattern.matcher(path);
      if (parts.matches()) {
        return new Match<>(route.handler, parts.groupCount() == 0 ? "" : parts.group(1));
      }
    }
    throw AccessRefused.noPage();
  }
}
