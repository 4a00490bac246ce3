package pivm.server.socket;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;
import pivm.server.service.ClusterService;
import pivm.server.service.LoggedInUser;

/** Asks the manager for a user. A question is named by the record that answers it. */
public record Asker(ClusterService service, LoggedInUser visitor) {

  public <R extends Record> R ask(Class<R> answer) {
    return ask(answer, null);
  }

  /**
   * @param about a name, a number or a search, of the type that the manager lists for this answer
   */
  public <R extends Record> R ask(Class<R> answer, @Nullable Object about) {
    Json found = service.answer(visitor, answer.getName(), WireFormat.CODEC.json(about));
    return answer.cast(Objects.requireNonNull(WireFormat.CODEC.value(answer, found)));
  }
}
