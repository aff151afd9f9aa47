/** Node.js passes the keys that end input on a Windows console as text, after Enter (nodejs/node#61397). */

const CTRL_D = 0x04;
const CTRL_Z = 0x1a;

export function endOfInputKeys(): string {
  return process.platform === 'win32' ? 'Ctrl-Z and then Enter' : 'Ctrl-D';
}

/** Ends at such a key. `chunks` are those of `source`, and are unchanged unless that is a Windows console. */
export function untilEndKey(
  source: { readonly isTTY?: boolean },
  chunks: AsyncIterable<Buffer>,
): AsyncIterable<Buffer> {
  return process.platform === 'win32' && source.isTTY === true ? chunksBeforeEndKey(chunks) : chunks;
}

async function* chunksBeforeEndKey(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) {
    const end = chunk.findIndex((byte) => byte === CTRL_Z || byte === CTRL_D);
    if (end !== 0) yield end < 0 ? chunk : chunk.subarray(0, end);
    if (end >= 0) return;
  }
}
