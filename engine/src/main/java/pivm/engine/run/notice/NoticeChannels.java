package pivm.engine.run.notice;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.settings.NotificationKeys;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.Settings;
import pivm.engine.store.secret.SecretSource;
import pivm.engine.store.secret.SecretUnavailable;

/**
 * The channels that the settings define.
 *
 * @param problems a sentence for each channel that can't be used as it is configured
 */
record NoticeChannels(List<NoticeChannel> usable, List<String> problems) {

  static NoticeChannels of(Workspace workspace) {
    Settings settings = workspace.settings();
    List<NoticeChannel> channels = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    String mail = settings.text(NotificationKeys.MAIL);
    if (mail != null) {
      try {
        channels.add(mail(workspace, List.of(mail.strip().split("[,\\s]+"))));
      } catch (SecretUnavailable | IllegalArgumentException wrong) {
        problems.add("No mail was sent: " + wrong.getMessage() + ".");
      }
    }
    String address = settings.text(NotificationKeys.WEBHOOK);
    if (address != null) {
      try {
        channels.add(webhook(workspace, address));
      } catch (SecretUnavailable missing) {
        problems.add("No webhook was called: " + missing.getMessage() + ".");
      } catch (IllegalArgumentException wrong) {
        // The address isn't shown, because it may contain a token.
        problems.add("No webhook was called: notifications.webhook is not a valid URL.");
      }
    }
    return new NoticeChannels(channels, problems);
  }

  private static NoticeChannel mail(Workspace workspace, List<String> to) {
    Settings settings = workspace.settings();
    String server = settings.text(NotificationKeys.SMTP);
    String from = settings.text(NotificationKeys.FROM);
    if (server == null) {
      return LocalMail.of(
          Objects.requireNonNull(settings.text(NotificationKeys.SENDMAIL)), from, to);
    }
    URI place = server.matches("smtps?://\\S+") ? URI.create(server) : null;
    if (place == null || place.getHost() == null) {
      throw new IllegalArgumentException(
          "notifications.smtp must be smtp://SERVER:PORT or smtps://SERVER");
    }
    return new SmtpMail(
        place,
        secret(workspace, NotificationKeys.SMTP_PASSWORD),
        from == null ? to.getFirst() : from,
        to);
  }

  private static @Nullable String secret(Workspace workspace, SettingKey key) {
    String stored = workspace.settings().text(key);
    SecretReference reference = stored == null ? null : SecretReference.parse(stored);
    return reference == null
        ? null
        : new SecretSource(workspace.environment(), workspace.directory()).read(reference);
  }

  private static Webhook webhook(Workspace workspace, String address) {
    URI place = URI.create(address);
    if (place.getHost() == null) {
      throw new IllegalArgumentException("it doesn't specify a server");
    }
    return new Webhook(
        place,
        secret(workspace, NotificationKeys.TOKEN),
        workspace.settings().text(NotificationKeys.TEMPLATE));
  }
}
