package pivm.server.page;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.engine.kinds.datacenter.ClusterCollections;

/**
 * Shows PIVM's messages, which often end in a command. Where a page does the same, the command
 * becomes a link to it. Any other command stays, since it is the only way.
 */
final class MessageText {
  private static final String NAME = "[\\w@!-]++(?:\\.[\\w@!-]++)*+";

  /** A command is only replaced as a whole, so a clause has to end after it. */
  private static final String END = "(?=$|\\)|[.,;](?:\\s|$))";

  /** The address and the words may refer to the command's groups. */
  private record Link(Pattern command, String address, String words) {
    Link(String command, String address, String words) {
      this(Pattern.compile("(?:run:? )?pivm " + command + END), address, words);
    }

    Html of(String found) {
      Matcher parts = command.matcher(found);
      return Html.of(
          "<a href=\"{}\">{}</a>", parts.replaceFirst(address), parts.replaceFirst(words));
    }
  }

  private static final List<Link> LINKS =
      Stream.concat(
              Stream.of(
                  new Link(
                      "(?:guest (?:start|shutdown|stop|reboot|unlock|backup|release|show|look|console)|rollback) (\\d+)",
                      "/guests/$1",
                      "go to guest $1’s page"),
                  new Link(
                      "guest restore (\\d+)(?: --backup [\\w.:/-]*\\w)?",
                      "/guests/$1",
                      "go to guest $1’s backups"),
                  new Link(
                      "snapshot (\\d+) ([\\w-]+) --delete",
                      "/plan?do=delete-snapshot&of=$1&with=$2",
                      "delete $2"),
                  new Link(
                      "volume delete ([\\w.-]+:[\\w./@-]*\\w)",
                      "/plan?do=delete-volume&of=$1",
                      "delete $1"),
                  new Link("history (\\p{XDigit}{4,})", "/run/$1", "see run $1"),
                  new Link("undo (\\p{XDigit}{4,})", "/history?q=$1", "revert it on the timeline"),
                  new Link("(?:history|changes)", "/history", "see the timeline"),
                  new Link("(?:plan|apply|approve|gitops status)", "/plan", "see the plan"),
                  new Link("(?:status|health)", "/", "see the overview"),
                  new Link("(?:backups|backup list)", "/backups", "see the backups"),
                  new Link("guest list", "/guests", "see the guests"),
                  new Link("task list", "/tasks", "see the tasks"),
                  new Link("images list", "/images", "see the images"),
                  new Link(
                      "firewall (?:list|set cluster enable=true)",
                      "/firewall#rules",
                      "go to the firewall’s rules"),
                  new Link("network apply", "/networks", "go to the interfaces"),
                  new Link(
                      "network confirm ([\\w-]+)", "/networks/$1", "confirm the network of $1"),
                  new Link(
                      "node (?:reboot|maintenance) ([\\w-]+)",
                      "/nodes/$1",
                      "go to the page of $1")),
              ClusterCollections.ALL.stream()
                  .flatMap(row -> {
                    String form = DatacenterPage.EDIT + "?kind=" + row.word() + "&id=";
                    String kind = Pattern.quote(row.kind().entry().replace('_', '-'));
                    return Stream.of(
                        new Link(
                            kind + " set (" + NAME + ") FIELD=VALUE",
                            form + "$1",
                            "open the form of $1"),
                        new Link(
                            kind + " add (" + NAME + ")",
                            form,
                            "add the " + row.kind().noun() + " $1"));
                  }))
          .toList();

  static List<Html> of(List<String> messages) {
    return messages.stream().map(MessageText::of).toList();
  }

  static Html of(String message) {
    if (!message.contains("pivm ")) {
      return Html.of("{}", message);
    }
    for (Link link : LINKS) {
      Matcher found = link.command().matcher(message);
      if (found.find()) {
        return Html.all(
            of(message.substring(0, found.start())),
            link.of(found.group()),
            of(message.substring(found.end())));
      }
    }
    return Html.of("{}", message);
  }

  private MessageText() {}
}
