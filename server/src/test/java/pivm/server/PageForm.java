package pivm.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A form of a page, with what a browser would send. */
public record PageForm(String action, String html, Map<String, List<String>> values) {
  public static PageForm of(String page, String action) {
    Matcher form =
        Pattern.compile("(?s)<form[^>]* action=\"" + Pattern.quote(action) + "\".*?</form>")
            .matcher(page);
    assertThat(form.find())
        .as("a form for %s in %s", action, page.replaceAll("(?s)^.*class=\"preview\"|<[^>]*>", " "))
        .isTrue();
    Map<String, List<String>> values = new LinkedHashMap<>();
    for (Matcher input =
            Pattern.compile("(?s)<input[^>]*>|<select.*?</select>").matcher(form.group());
        input.find(); ) {
      String tag = input.group();
      if (!tag.matches(".* type=\"(checkbox|radio)\".*") || tag.contains(" checked")) {
        values
            .computeIfAbsent(attribute(tag, "name"), _ -> new ArrayList<>())
            .add(attribute(tag.replaceFirst("(?s)^.*(<option[^>]* selected)", "$1"), "value"));
      }
    }
    return new PageForm(action, form.group(), values);
  }

  private static String attribute(String tag, String name) {
    Matcher value = Pattern.compile(" " + name + "=\"([^\"]*)").matcher(tag);
    return !value.find()
        ? ""
        : value
            .group(1)
            .replace("&quot;", "\"")
            .replace("&#39;", "'")
            .replace("&lt;", "<")
            .replace("&gt;", ">")
            .replace("&amp;", "&");
  }

  public PageForm type(String name, String... texts) {
    assertThat(html).contains("name=\"" + name + "\"");
    values.put(name, List.of(texts));
    return this;
  }

  /** Takes only what the form offers. */
  public PageForm choose(String name, String... choices) {
    for (String one : choices) {
      assertThat(html).contains("value=\"" + one + "\"");
    }
    return type(name, choices);
  }

  public HttpResponse<String> send(Visitor user) throws Exception {
    return sendTo(action, user);
  }

  HttpResponse<String> sendTo(String path, Visitor user) throws Exception {
    return user.post(
        path,
        values.entrySet().stream()
            .flatMap(field ->
                field.getValue().stream()
                    .map(value ->
                        URLEncoder.encode(field.getKey(), UTF_8)
                            + "="
                            + URLEncoder.encode(value, UTF_8)))
            .collect(Collectors.joining("&")));
  }
}
