package pivm.benchmarks;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import pivm.engine.kinds.image.Compression;
import pivm.engine.run.workers.image.FetchedFile;
import pivm.engine.run.workers.image.ImageCache;
import pivm.engine.run.workers.image.ImageFetcher;
import pivm.engine.run.workers.image.WebClient;
import pivm.engine.run.workers.image.WebException;
import pivm.proxmox.TimeSource;

/**
 * Measures downloads from a local HTTP server; the source file and the copies are on the same disk.
 * PIVM's image downloader and curl take turns, so that both run under the same conditions.
 */
final class DownloadBenchmark {
  private static final int SIZE = 512 << 20;
  private static final int PIECE = 1 << 20;

  /**
   * The rates of each round in MiB per second.
   *
   * @param ratios PIVM's rate, relative to the slower of curl's and OpenSSL's. Without instructions
   *     for SHA, a processor hashes more slowly than loopback delivers
   */
  record Result(List<Double> own, List<Double> curls, List<Double> hashes, List<Double> ratios) {}

  private final Path folder;
  private final String address;

  private DownloadBenchmark(Path folder, String address) {
    this.folder = folder;
    this.address = address;
  }

  /**
   * @param work folder for the file and its copies; needs three times the file's size
   */
  static Result measure(Path work, int rounds) throws IOException, InterruptedException {
    Path folder = Files.createDirectories(work.resolve("fetching"));
    Path file = folder.resolve("served");
    write(file);
    try (var server = ServerSocketChannel.open()) {
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      Thread.ofPlatform().daemon().start(() -> serve(server, file));
      int port = ((InetSocketAddress) server.getLocalAddress()).getPort();
      var benchmark = new DownloadBenchmark(folder, "http://127.0.0.1:" + port + "/image.iso");
      benchmark.own();
      benchmark.curl();
      var result =
          new Result(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
      for (int i = 0; i < rounds; i++) {
        double curl = benchmark.curl();
        double hash = hash(file);
        double own = benchmark.own();
        result.hashes().add(hash);
        result.own().add(own);
        result.curls().add(curl);
        result.ratios().add(own / Math.min(curl, hash));
      }
      return result;
    } finally {
      Files.delete(file);
    }
  }

  private static void write(Path file) throws IOException {
    var random = new Random(1);
    var piece = new byte[PIECE];
    try (FileChannel out =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (int written = 0; written < SIZE; written += PIECE) {
        random.nextBytes(piece);
        out.write(ByteBuffer.wrap(piece));
      }
      out.force(true);
    }
  }

  /** Uses the kernel's transferTo, so that the server needs as little CPU time as possible. */
  private static void serve(ServerSocketChannel server, Path file) {
    while (server.isOpen()) {
      try (SocketChannel client = server.accept();
          FileChannel served = FileChannel.open(file)) {
        client.setOption(StandardSocketOptions.TCP_NODELAY, true);
        client.read(ByteBuffer.allocate(8192));
        String head =
            "HTTP/1.1 200 OK\r\nContent-Length: " + SIZE + "\r\nConnection: close\r\n\r\n";
        client.write(ByteBuffer.wrap(head.getBytes(StandardCharsets.US_ASCII)));
        for (long sent = 0; sent < SIZE; ) {
          sent += served.transferTo(sent, SIZE - sent, client);
        }
      } catch (IOException ended) {
        // Accept the next connection, unless the server is closed.
      }
    }
  }

  private double own() throws IOException, InterruptedException {
    var request =
        new ImageFetcher.FetchRequest(address, "image.iso", Compression.NONE, null, null, null);
    var fetcher =
        new ImageFetcher(
            new WebClient(Map.of(), "benchmark"),
            new ImageCache(folder),
            TimeSource.system(),
            null);
    long began = System.nanoTime();
    FetchedFile fetched;
    try {
      fetched = fetcher.fetch(request, (_, _) -> {}, _ -> {});
    } catch (WebException failed) {
      throw new IOException(failed);
    }
    double seconds = (System.nanoTime() - began) / 1e9;
    Files.delete(fetched.file());
    return rate(fetched.size(), seconds);
  }

  private double curl() throws IOException, InterruptedException {
    Path to = folder.resolve("by-curl");
    Process curl =
        new ProcessBuilder(
                "curl",
                "-s",
                "-f",
                "-o",
                to.toString(),
                "-w",
                "%{time_total}",
                "--noproxy",
                "*",
                address)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String seconds = new String(curl.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    if (curl.waitFor() != 0) {
      throw new IOException("curl failed with " + curl.exitValue());
    }
    long size = Files.size(to);
    Files.delete(to);
    return rate(size, Double.parseDouble(seconds));
  }

  private static double hash(Path file) throws IOException, InterruptedException {
    long began = System.nanoTime();
    Process openssl =
        new ProcessBuilder("openssl", "dgst", "-sha256", file.toString())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    if (openssl.waitFor() != 0) {
      throw new IOException("openssl failed with " + openssl.exitValue());
    }
    return rate(SIZE, (System.nanoTime() - began) / 1e9);
  }

  private static double rate(long size, double seconds) throws IOException {
    if (size != SIZE) {
      throw new IOException("only " + size + " bytes came");
    }
    return size / seconds / (1 << 20);
  }
}
