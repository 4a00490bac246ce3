package pivm.engine.kinds.collection;

import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/**
 * A list of {@code name=NAME,value=BASE64}. An item without a value keeps its secret, and one that
 * isn't sent is removed (proxmox-notify, {@code update_endpoint} in api/webhook.rs).
 */
final class NamedSecrets implements SecretForm {
  static final String NAME = "[\\w.-]+";

  @Override
  public Shown shows() {
    return Shown.NAMES;
  }

  /** Takes Proxmox's list, an entry's object, or a mark. */
  @Override
  public String mark(Json shown) {
    var names = new TreeSet<>(shown.asObject().members().keySet());
    names.addAll(CollectionField.words(shown.asText()));
    shown
        .elements()
        .forEach(item ->
            names.add(
                CollectionField.parts(String.valueOf(item.asText())).getOrDefault("name", "")));
    return String.join(",", names);
  }

  @Override
  public String worded(String mark) {
    return mark;
  }

  /** Returns the list that keeps the named secrets. */
  static String kept(String names) {
    return String.join("\n", Stream.of(names.split(",", -1)).map(name -> "name=" + name).toList());
  }

  @Override
  public ApiCall addTo(ApiCall call, String setting, String secret) {
    String field = SecretField.of(setting);
    String item = kept(SecretField.name(setting));
    List<String> items =
        call.parameters()
            .getOrDefault(field, item)
            .lines()
            .map(one -> one.equals(item) ? item + ",value=" + SecretForm.base64(secret) : one)
            .toList();
    return call.withSecret(field, String.join("\n", items)).hiding(secret);
  }
}
