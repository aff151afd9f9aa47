// Runs protoc and Protobuf's Python library through protoc_oracle.py.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOrThrow } from '../../support/processes.ts';
import { cached, firstMissing, type Toolchain, toolsOf } from '../../support/toolchain.ts';

export interface Result {
  readonly error?: string;
  /** A FileDescriptorSet in base64, whose last file is the compiled one. */
  readonly descriptors: string;
  readonly text: string;
  readonly bytes: string;
  readonly isEqual: boolean;
}

async function prepareProtoc(): Promise<Toolchain<{ python: string }>> {
  const what = await firstMissing([
    { what: 'python3-venv', command: 'python3', args: ['-c', 'import venv, ensurepip'] },
  ]);
  if (what !== null) return { kind: 'missing', what };
  const requirements = join(import.meta.dirname, 'protoc-requirements.txt');
  const path = await cached('protoc', [readFileSync(requirements, 'utf8')], async (folder) => {
    await runOrThrow('python3', ['-m', 'venv', folder]);
    await runOrThrow(join(folder, 'bin', 'pip'), ['install', '-q', '--no-deps', '--no-compile', '-r', requirements], {
      timeoutMs: 300_000,
    });
  });
  return { kind: 'ready', tools: { python: join(path, 'bin', 'python') } };
}

export const protoc = await prepareProtoc();

export async function oracle(cases: readonly object[]): Promise<Result[]> {
  const script = join(import.meta.dirname, 'protoc_oracle.py');
  return JSON.parse(await runOrThrow(toolsOf(protoc).python, [script], { input: JSON.stringify(cases) }));
}
