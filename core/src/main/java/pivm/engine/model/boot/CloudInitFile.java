package pivm.engine.model.boot;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.SnippetTexts;
import pivm.proxmox.config.Subnet;

/** A file as cloud-init reads it (cloudinit/handlers/__init__.py and cloudinit/user_data.py). */
final class CloudInitFile {
  private static final Pattern OTHER_FORMAT =
      Pattern.compile(
          "(?is)\\s*(#!|#include|#part-handler|#cloud-boothook|#cloud-config-|## *template: *jinja)|.{0,4083}mime-version:");
  private static final Pattern HEADER = Pattern.compile("(?i)\\s*#cloud-config");
  private static final Pattern LOGIN =
      Pattern.compile(
          "(?m)^[^#\\n]*(authorized[-_]keys|ssh[-_]import[-_]id|passw(or)?d|TrustedUserCAKeys|--ssh)");

  /** Text from a web page may be indented with spaces that YAML takes for a part of the key. */
  private static final Pattern PASTED_INDENT = Pattern.compile("(?m)^\\xA0");

  /** Enough for a network's addresses. Aliases can form a circle. */
  private static final int DEEPEST = 6;

  private final SnippetTexts.Text text;
  private final boolean opaque;
  private @Nullable Node root;
  private @Nullable String problem;

  CloudInitFile(FileRole role, SnippetTexts.Text text) {
    this.text = text;
    String content = text.content();
    opaque = role.hasHeader() && OTHER_FORMAT.matcher(content).lookingAt();
    if (opaque || content.isBlank()) {
      return;
    }
    if (role.hasHeader() && !HEADER.matcher(content).lookingAt()) {
      problem = "its first line must be #cloud-config, or #!/bin/sh for a script";
      return;
    }
    Matcher pasted = PASTED_INDENT.matcher(content);
    if (pasted.find()) {
      problem =
          "replace the no-break spaces in line "
              + content.substring(0, pasted.end()).lines().count();
      return;
    }
    try {
      // The library fails on an emoji at the end of its buffer.
      var settings = LoadSettings.builder().setBufferSize(content.length() + 1).build();
      root = new Compose(settings).composeString(content).orElse(null);
      if (root instanceof SequenceNode
          || (root instanceof ScalarNode one && !one.getValue().isEmpty())) {
        problem = "it must consist of lines such as 'key: value'";
      }
    } catch (YamlEngineException invalid) {
      problem = "it isn't valid YAML" + place(invalid, content);
    }
  }

  /** The library's own message quotes the line, which may hold a password. */
  private static String place(YamlEngineException invalid, String content) {
    if (!(invalid instanceof MarkedYamlEngineException marked)
        || marked.getProblemMark().isEmpty()) {
      return "";
    }
    int line = marked.getProblemMark().orElseThrow().getLine();
    boolean tab = content.lines().skip(line).limit(1).anyMatch(one -> one.matches(" *\t.*"));
    return (tab ? "; replace the tab in line " : "; correct line ") + (line + 1);
  }

  String path() {
    return text.path();
  }

  /** Returns why cloud-init ignores the file; null if it doesn't. */
  @Nullable String problem() {
    return problem;
  }

  /** Commands can add a login too, so this looks at the whole text. */
  boolean mayAddLogin() {
    return opaque || LOGIN.matcher(text.content()).find();
  }

  boolean mentions(String word) {
    return text.content()
        .lines()
        .anyMatch(line -> !line.strip().startsWith("#") && line.contains(word));
  }

  Optional<String> hostname() {
    return root instanceof MappingNode map
        ? scalars(map, "hostname|fqdn").findFirst()
        : Optional.empty();
  }

  /** Returns the first static address in either version of the network format. */
  Optional<String> address() {
    return addresses(root, DEEPEST).findFirst();
  }

  private static Stream<String> addresses(@Nullable Node node, int depth) {
    if (node instanceof SequenceNode list && depth > 0) {
      return list.getValue().stream().flatMap(one -> addresses(one, depth - 1));
    }
    if (!(node instanceof MappingNode map) || depth == 0) {
      return Stream.empty();
    }
    // Name servers are listed under the same keys, but without a prefix length.
    boolean isStatic = scalars(map, "type").anyMatch(type -> type.startsWith("static"));
    return Stream.concat(
        scalars(map, "address(es)?")
            .filter(one -> isStatic || one.contains("/"))
            .map(one -> one.replaceFirst("/.*", ""))
            .filter(Subnet::isValidAddress),
        map.getValue().stream().flatMap(one -> addresses(one.getValueNode(), depth - 1)));
  }

  /** Returns the values and list items under the matching keys. */
  private static Stream<String> scalars(MappingNode map, String keys) {
    return map.getValue().stream()
        .filter(one -> one.getKeyNode() instanceof ScalarNode key && key.getValue().matches(keys))
        .flatMap(one ->
            one.getValueNode() instanceof SequenceNode list
                ? list.getValue().stream()
                : Stream.of(one.getValueNode()))
        .flatMap(one ->
            one instanceof ScalarNode scalar ? Stream.of(scalar.getValue()) : Stream.empty());
  }
}
