package example.pawl.internal;

import example.pawl.Api;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.node.BinaryNode;

/** The calls for files. */
public final class FileCalls {
  private static final long BYTES_PER_MS_MIN = 128;
  private static final Pattern PATH = Pattern.compile("([A-Za-z0-9-]+)/([0-9a-f]{64})");

  private FileCalls() {}

  public static Api.FileReference upload(Caller caller, byte[] content, String name, String type) {
    if (!Gateways.isPrintable(type)) {
      throw Failures.invalid("a media type must be printable ASCII");
    }

    Request request = new Request("upload", "POST", "files", List.of("$file", "size", "sha256"));
    request.transferMs = content.length / BYTES_PER_MS_MIN;
    return caller.call(request.query("name", name).body(type, content), Api.FileReference.class);
  }

  public static byte[] download(Caller caller, Api.FileReference reference) {
    Matcher parts = PATH.matcher(String.valueOf(reference.$file()));
    if (!parts.matches()) {
      throw Failures.invalid("the $file of a reference must be NAMESPACE/ID");
    }

    String path = "/v1/namespaces/" + parts.group(1) + "/files/" + parts.group(2);
    Request request = new Request("download", "GET", path, List.of());
    request.transferMs = reference.size() / BYTES_PER_MS_MIN;
    request.reader =
        (headers, status, body) ->
            headers.firstValue("Pawl-Api").isPresent() ? BinaryNode.valueOf(body) : null;
    return ((BinaryNode) caller.call(request)).binaryValue();
  }
}
