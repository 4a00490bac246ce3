package pivm.engine.orders.records;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import pivm.engine.answers.RecordQuery;
import pivm.engine.orders.RecordChange;
import pivm.engine.orders.assistant.CallLog;
import pivm.engine.orders.assistant.ClientTokens;
import pivm.engine.rails.Actor;

/** The tokens of assistants' clients, and the log of their calls. */
public final class AssistantClients {
  private AssistantClients() {}

  /** Answers with the token, which can't be shown again. Only a person can give one. */
  public static RecordChange<String> connect(String client, String user, Actor by, Instant until) {
    return (store, _) -> new ClientTokens(store).give(client, user, by, until);
  }

  /** Revokes a client's tokens, and answers whether it had any. */
  public static RecordChange<Boolean> disconnect(String client, boolean dryRun) {
    return (store, _) -> {
      var tokens = new ClientTokens(store);
      boolean known = tokens.all().stream().anyMatch(one -> one.client().equals(client));
      if (known && !dryRun) {
        tokens.end(client);
      }
      return known;
    };
  }

  /** Finds a token's owner, unless it has expired. */
  public static RecordQuery<Optional<ClientTokens.Token>> owner(String token, Instant now) {
    return (store, _) -> Optional.ofNullable(new ClientTokens(store).find(token, now));
  }

  public static RecordChange<CallLog.Entry> log(CallLog.Entry call) {
    return (store, _) -> {
      new CallLog(store).add(call);
      return call;
    };
  }

  /** The calls, oldest first. */
  public static RecordQuery<List<CallLog.Entry>> calls() {
    return (store, _) -> new CallLog(store).all();
  }
}
