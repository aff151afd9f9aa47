import { expect, test } from 'vitest';
import { repositoryPath, runOrThrow } from '../support/processes.ts';

test("an application's own instance of the zstd package does not disturb the broker's", async () => {
  const program = `(async () => {
    const { compress, decompress } = await import('./dist/src/wire/records/compression.js');
    const text = Buffer.from('again '.repeat(500));
    const frame = compress('zstd', null, text);
    const own = require('@bokuweb/zstd-wasm');
    await own.init();
    console.log([text.equals(own.decompress(frame)), text.equals(decompress('zstd', frame, 1e6))].join());
  })()`;
  expect(await runOrThrow(process.execPath, ['-e', program], { cwd: repositoryPath })).toBe('true,true\n');
});
