// A proxy that renames the host and sends bodies in chunks: proxy.mjs ENDPOINT LOG.
// It prints its URL, appends the status of each answer to LOG, and ends with its input.
import { appendFileSync } from "node:fs";
import { createServer, request } from "node:http";

const [endpoint, log] = process.argv.slice(2);

const server = createServer((incoming, outgoing) => {
  const headers = { ...incoming.headers, host: "node.test" };
  delete headers["content-length"];
  const upstream = request(endpoint, { method: incoming.method, path: incoming.url, headers }, (answer) => {
    appendFileSync(log, `${answer.statusCode}\n`);
    answer.pipe(outgoing.writeHead(answer.statusCode ?? 502, answer.headers));
  });
  incoming.pipe(upstream);
});
server.listen(0, "127.0.0.1", () => {
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
  console.log(`http://127.0.0.1:${port}`);
});
process.stdin.resume().on("end", () => process.exit());
