package pivm.simulator.command;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs simulated node commands. Each command is a script that sends its arguments to the simulation
 * over a local socket and prints the answer.
 */
public final class CommandServer implements AutoCloseable {
  private static final int OUT = 1;
  private static final int ERR = 2;
  private static final int EXIT = 3;
  private static final int READ = 4;
  private static final List<String> PROXMOX =
      List.of("qm", "pct", "pvesh", "pvesm", "pvecm", "vzdump");

  /** The commands that open a shell: {@code sh} on this node, and {@code ssh} on other nodes. */
  private static final List<String> SHELLS = List.of("ssh", "sh");

  private final ServerSocketChannel socket;
  private final Path socketFile;
  private final Path folder;
  private final NodeShell shell;

  private CommandServer(ServerSocketChannel socket, Path socketFile, Path folder, NodeShell shell) {
    this.socket = socket;
    this.socketFile = socketFile;
    this.folder = folder;
    this.shell = shell;
  }

  /**
   * Starts the server, and writes scripts for Proxmox's commands. The folder with the scripts can
   * be put first in the {@code PATH}.
   *
   * @param folder the folder for the scripts; created if necessary
   * @throws IOException if the folder or socket can't be created
   */
  public static CommandServer start(Path folder, NodeShell shell) throws IOException {
    Files.createDirectories(folder);
    Path socketFile = folder.resolve(".socket").toAbsolutePath();
    Files.deleteIfExists(socketFile);
    var socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    socket.bind(UnixDomainSocketAddress.of(socketFile));
    writeScripts(folder, PROXMOX);
    var server = new CommandServer(socket, socketFile, folder, shell);
    Thread.ofVirtual().name("simulator-commands").start(server::accept);
    return server;
  }

  /**
   * Adds {@code sh} and {@code ssh}. They support only the commands that PIVM sends, so the folder
   * must not be in a user's {@code PATH}.
   */
  public void addShells() throws IOException {
    writeScripts(folder, SHELLS);
  }

  /**
   * Leaves the writing to another process. A process that this one starts meanwhile would inherit
   * the open file, and the script couldn't run until that is closed: "Text file busy".
   */
  private static void writeScripts(Path folder, List<String> names) throws IOException {
    List<String> words = new ArrayList<>(List.of("tee"));
    for (String name : names) {
      Files.deleteIfExists(folder.resolve(name));
      words.add(folder.resolve(name).toAbsolutePath().toString());
    }
    Process writer =
        new ProcessBuilder(words)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (var input = writer.getOutputStream();
        var text = CommandServer.class.getResourceAsStream("stand-in.pl")) {
      if (text == null) {
        throw new IllegalStateException("the stand-in of commands is not packed");
      }
      text.transferTo(input);
    }
    if (writer.onExit().join().exitValue() != 0) {
      throw new IOException("can't write the commands to " + folder);
    }
    for (String name : names) {
      Files.setPosixFilePermissions(
          folder.resolve(name), PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  /** The folder of the scripts. */
  public Path folder() {
    return folder;
  }

  private void accept() {
    while (socket.isOpen()) {
      try {
        var connection = socket.accept();
        Thread.ofVirtual().start(() -> serve(connection));
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException e) {
        throw new java.io.UncheckedIOException(e);
      }
    }
  }

  private void serve(SocketChannel connection) {
    try (connection) {
      var in = new DataInputStream(Channels.newInputStream(connection));
      var out = new DataOutputStream(Channels.newOutputStream(connection));
      List<String> words = new ArrayList<>();
      for (int left = in.readInt(); left > 0; left--) {
        words.add(new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8));
      }
      int code = shell.run(words, new Wire(in, out));
      out.writeByte(EXIT);
      out.writeInt(code);
      out.flush();
    } catch (IOException | java.io.UncheckedIOException e) {
      // The command was killed, so the output can't be delivered.
      return;
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
    Files.deleteIfExists(socketFile);
  }

  /** Sends a command's output back to the script that invoked the command. */
  private record Wire(DataInputStream in, DataOutputStream out) implements Terminal {
    @Override
    public void out(byte[] bytes) {
      send(OUT, bytes);
    }

    @Override
    public void err(byte[] bytes) {
      send(ERR, bytes);
    }

    @Override
    public byte[] read() {
      try {
        out.writeByte(READ);
        out.flush();
        return in.readNBytes(in.readInt());
      } catch (IOException e) {
        throw new java.io.UncheckedIOException(e);
      }
    }

    private void send(int stream, byte[] bytes) {
      try {
        out.writeByte(stream);
        out.writeInt(bytes.length);
        out.write(bytes);
        out.flush();
      } catch (IOException e) {
        throw new java.io.UncheckedIOException(e);
      }
    }
  }
}
