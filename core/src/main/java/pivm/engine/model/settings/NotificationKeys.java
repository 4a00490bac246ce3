package pivm.engine.model.settings;

import java.util.List;

/** The settings of notifications. */
public final class NotificationKeys {
  public static final SettingKey MAIL =
      new SettingKey(
          "notifications", "mail", new SettingType.Text(), null, "email addresses to notify");
  public static final SettingKey SENDMAIL =
      new SettingKey(
          "notifications",
          "sendmail",
          new SettingType.AbsolutePath(),
          "/usr/sbin/sendmail",
          "the program that sends mail");
  public static final SettingKey SMTP =
      new SettingKey(
          "notifications",
          "smtp",
          new SettingType.Text(),
          null,
          "a mail server to use instead of sendmail: smtp://USER@HOST:587 or smtps://USER@HOST");
  public static final SettingKey SMTP_PASSWORD =
      new SettingKey(
          "notifications",
          "smtpPassword",
          new SettingType.Secret(),
          null,
          "where the mail password is stored");
  public static final SettingKey FROM =
      new SettingKey(
          "notifications",
          "from",
          new SettingType.Text(),
          null,
          "the sender address for mail that is sent over SMTP");
  public static final SettingKey WEBHOOK =
      new SettingKey(
          "notifications", "webhook", new SettingType.Text(), null, "the webhook's address");
  public static final SettingKey TOKEN =
      new SettingKey(
          "notifications",
          "token",
          new SettingType.Secret(),
          null,
          "where the webhook's token is stored");
  public static final SettingKey TEMPLATE =
      new SettingKey(
          "notifications",
          "template",
          new SettingType.Text(),
          null,
          "'ntfy', or a template for the webhook's body that may contain {title}, {text}, {event}, {cluster}, {next} and {link}");
  public static final SettingKey EVENTS =
      new SettingKey(
          "notifications",
          "events",
          new SettingType.Text(),
          "approval blocked failed drift backup",
          "events to report; you can also add 'done'");

  static final List<SettingKey> ALL =
      List.of(MAIL, SENDMAIL, SMTP, SMTP_PASSWORD, FROM, WEBHOOK, TOKEN, TEMPLATE, EVENTS);

  private NotificationKeys() {}
}
