// The body of a response of `fetch`: decompressed, or a stream that fails as Node's would.
import type { Buffer } from "node:buffer";
import type * as zlib from "node:zlib";
import type { HttpHeaders } from "../../sim/host-network.ts";
import { builtinModule } from "../forbidden.ts";
import { setTimeout } from "../timers.ts";
import { keepAliveMs, type Received } from "./content-length.ts";

export function fetchBody(
  headers: HttpHeaders,
  { content, framing }: Received,
  signal: AbortSignal | undefined,
): Buffer | ReadableStream {
  if (framing === "incomplete") return incompleteBody(content, signal);
  try {
    return decompressed(content, String(headers["content-encoding"] ?? ""));
  } catch (cause) {
    return new ReadableStream({ pull: (stream) => stream.error(terminated(cause)) });
  }
}

function incompleteBody(content: Buffer, signal: AbortSignal | undefined): ReadableStream {
  const cause = Object.assign(new Error("other side closed"), { code: "UND_ERR_SOCKET" });
  return new ReadableStream({
    start(stream) {
      stream.enqueue(new Uint8Array(content));
      setTimeout(() => stream.error(terminated(cause)), keepAliveMs);
      signal?.addEventListener("abort", () => stream.error(signal.reason));
    },
  });
}

function terminated(cause: unknown): TypeError {
  return new TypeError("terminated", { cause });
}

/** Like Node, it leaves the content as it is if one of the encodings is unknown. */
function decompressed(content: Buffer, encodings: string): Buffer {
  if (encodings === "" || content.length === 0) return content;
  const decoders = encodings.split(",").map((name) => decoderOf(name.trim().toLowerCase()));
  if (decoders.includes(undefined)) return content;
  return decoders.reduceRight((bytes, decode) => decode!(bytes), content);
}

function decoderOf(encoding: string): ((bytes: Buffer) => Buffer) | undefined {
  const real = builtinModule("node:zlib") as typeof zlib;
  switch (encoding) {
    case "gzip":
    case "x-gzip":
      return real.gunzipSync;
    case "deflate":
      // Some servers leave out zlib's header, whose first byte names the method 8.
      return (bytes) => (bytes[0]! % 16 === 8 ? real.inflateSync : real.inflateRawSync)(bytes);
    case "br":
      return real.brotliDecompressSync;
    case "zstd":
      return Reflect.get(real, "zstdDecompressSync");
    default:
      return undefined;
  }
}
