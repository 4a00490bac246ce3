package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * The charter's two examples and three workflows, by a client over standard streams. The guide
 * shows the first of them, and {@code transcript.md} all; {@code -Dpivm.docs.write=true} writes
 * both anew.
 */
@Order(1)
class TranscriptTest {
  private static final Path GUIDE = Path.of("..", "docs", "guides/assistant.md");
  private static final Path WHOLE = Path.of("src/test/resources/pivm/assistant/transcript.md");
  private static final Pattern PLAN = Pattern.compile("Plan ([0-9a-f]{12}) needs: person");

  @TempDir Path folder;
  private final StringBuilder said = new StringBuilder();
  private final Map<String, String> plans = new HashMap<>();

  @Test
  void theGuideShowsWhatAnAssistantAndAPersonSee() throws Exception {
    try (var place = new Place(folder, true);
        var client = new SdkClient(folder, place.environment())) {
      assertThat(client.tools()).hasSize(11);
      assertThat(client.instructions()).contains("only a person can approve");
      all(client, place);
    }
    check(said.toString());
  }

  private void all(SdkClient client, Place person) throws Exception {
    says("Spin up a new web server LXC.");
    changes(
        client,
        person,
        "{'action': 'create', 'kind': 'guest', 'set': ['type=lxc', 'service=web']}");
    says("Are any nodes struggling?");
    call(client, "cluster_status", "{}");
    says("Add a new VM for builds, with 4 GiB.");
    call(client, "list_guests", "{'find': 'build'}");
    changes(
        client,
        person,
        "{'action': 'create', 'kind': 'guest', 'set': ['type=vm', 'service=build',"
            + " 'memory=4096', 'storage=local-lvm:16']}");
    says("Configure the Proxmox hosts: update them on Saturdays.");
    call(client, "show_infrastructure", "{'kind': 'host_updates'}");
    changes(
        client,
        person,
        "{'action': 'change', 'kind': 'host_updates', 'set': ['schedule=Sat 02:00']}");
    says("Update all containers.");
    plan(client, person, "plan_task", "{'task': 'update', 'targets': ['all_containers']}");
  }

  private void says(String words) {
    said.append("\n**").append(words).append("**\n");
  }

  private void changes(SdkClient client, Place person, String change) throws Exception {
    plan(client, person, "plan_change", "{'changes': [" + change + "]}");
  }

  private void plan(SdkClient client, Place person, String tool, String arguments)
      throws Exception {
    String answer = call(client, tool, arguments);
    Matcher id = PLAN.matcher(answer);
    assertThat(id.find()).as(answer).isTrue();
    person.approve(id.group(1));
    said.append("\nThe user reviews the plan and types `yes` after running `pivm approve ")
        .append(shown(id.group(1)))
        .append("`\n");
    assertThat(call(client, "apply_plan", "{'plan': '" + id.group(1) + "'}"))
        .contains(arguments.contains("schedule=") ? "no timer is known" : ": done");
  }

  private String call(SdkClient client, String tool, String arguments) throws Exception {
    Json.Obj given = JsonText.read(arguments.replace('\'', '"')).asObject();
    String answer = client.call(tool, given);
    said.append("\n```text\n")
        .append(tool)
        .append(' ')
        .append(shown(JsonText.write(given)))
        .append("\n\n")
        .append(shown(answer))
        .append("\n```\n");
    return answer;
  }

  /** What is another each time gets a name that stays. */
  private String shown(String text) {
    String same =
        text.replaceAll("\\(\\d+ s\\)", "(1 s)")
            .replaceAll("(\\| pve-\\d) \\| \\d+ % \\| \\d+ %", "$1 | 2 % | 7 %");
    Matcher id = Pattern.compile("\\b[0-9a-f]{12}\\b").matcher(same);
    return id.replaceAll(one ->
        plans.computeIfAbsent(one.group(), _ -> "%012x".formatted(0xa1b2c3d4e5f0L + plans.size())));
  }

  private static void check(String transcripts) throws Exception {
    String guide = Files.readString(GUIDE);
    String begin = "<!-- transcripts -->\n";
    String end = "\n<!-- end of transcripts -->";
    int from = guide.indexOf(begin) + begin.length();
    int to = guide.indexOf(end);
    String first = transcripts.substring(0, transcripts.indexOf("\n**", 1));
    if (Boolean.getBoolean("pivm.docs.write")) {
      Files.writeString(GUIDE, guide.substring(0, from) + first + guide.substring(to));
      Files.writeString(WHOLE, transcripts);
      return;
    }
    assertThat(guide.substring(from, to)).isEqualTo(first);
    assertThat(WHOLE).hasContent(transcripts);
  }
}
