// Prepares each language's program, and returns its command. The downloads happen here, because the engine's namespace has no route out.
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOrThrow } from '../../../support/processes.ts';
import {
  cached,
  downloadJars,
  firstMissing,
  JAVA_LINT,
  JAVA_REQUIREMENTS,
  javaArguments,
  prepareGo,
  preparePython,
  type Toolchain,
} from '../../../support/toolchain.ts';

type Program = Promise<Toolchain<string[]>>;

const pathOf = (name: string): string => join(import.meta.dirname, name);
const read = (name: string): string => readFileSync(pathOf(name), 'utf8');

export async function javaProgram(): Program {
  const what = await firstMissing(JAVA_REQUIREMENTS);
  if (what !== null) return { kind: 'missing', what };
  const classPath = await downloadJars('testcontainers-jars', 'pom.xml', pathOf('java'));
  const classes = await cached(
    'testcontainers-java',
    ['java/pom.xml', 'java/RoundTrip.java'].map(read),
    async (path) => {
      await runOrThrow('javac', [...JAVA_LINT, '-d', path, '-cp', classPath, pathOf('java/RoundTrip.java')]);
    },
  );
  return { kind: 'ready', tools: ['java', ...javaArguments({ classPath }, '256m', 'RoundTrip', [], `${classes}:`)] };
}

export async function pythonProgram(): Program {
  const python = await preparePython(pathOf('python/requirements.txt'));
  return python.kind === 'missing'
    ? python
    : { kind: 'ready', tools: [python.tools.python, pathOf('python/round_trip.py')] };
}

export async function goProgram(): Program {
  const go = await prepareGo(pathOf('go'));
  return go.kind === 'missing' ? go : { kind: 'ready', tools: [go.tools.program] };
}

export async function nodeProgram(): Program {
  const inputs = ['javascript/package.json', 'javascript/round-trip.mjs'].map(read);
  const path = await cached('testcontainers-node', inputs, async (cwd) => {
    cpSync(pathOf('javascript'), cwd, { recursive: true });
    await runOrThrow('npm', ['install', '--ignore-scripts', '--omit=optional', '--no-audit', '--no-fund'], { cwd });
  });
  return { kind: 'ready', tools: [process.execPath, join(path, 'round-trip.mjs')] };
}
