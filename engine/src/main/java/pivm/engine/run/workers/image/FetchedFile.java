package pivm.engine.run.workers.image;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Checksum;

/**
 * A downloaded, verified and decompressed file.
 *
 * @param size size of the file in bytes
 * @param source checksum of the original download
 * @param stored checksum of the file; equal to {@code source} if it wasn't compressed
 * @param verified true if the download was checked against a published checksum
 * @param mark ETag or date of the download; null if the server sent neither
 */
public record FetchedFile(
    Path file,
    long size,
    Checksum source,
    Checksum stored,
    boolean verified,
    @Nullable String mark) {}
