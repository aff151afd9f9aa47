// One program for each real client of a schema registry. Each takes the registry's URL, a login such as `user:password`, the
// path of a CA certificate, the folder of the schema files, and the folder of their Protobuf descriptors. It reads
// commands from its input, one on each line with tabs between the fields, and prints one line for each:
//
//     write         TYPE  TOPIC  VERSION  JSON        →  VALUE_HEX, or "refused STATUS"
//     write-header  TYPE  TOPIC  VERSION  JSON        →  VALUE_HEX HEADER_HEX
//     write-known   TYPE  TOPIC  VERSION  JSON        →  as write, with auto.register.schemas=false (Confluent's only)
//     write-latest  TYPE  TOPIC  VERSION  JSON        →  as write-known, with use.latest.version
//     read          TYPE  TOPIC  VALUE_HEX HEADER_HEX →  JSON
import { copyFileSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { repositoryPath, runOrThrow } from '../../../support/processes.ts';
import {
  cached,
  downloadJars,
  firstMissing,
  JAVA_LINT,
  JAVA_REQUIREMENTS,
  prepareGo,
  preparePython,
  type Toolchain,
} from '../../../support/toolchain.ts';

const here = join(repositoryPath, 'test', 'compat', 'schemas', 'clients');
export const SCHEMA_FILES = join(here, 'files');

export interface Programs {
  readonly descriptors: string;
  readonly commands: Record<'python' | 'confluent-js' | 'kafkajs' | 'java' | 'go', readonly string[]>;
}

function contentsOf(folder: string): string[] {
  return readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8'));
}

async function javaCommand(): Promise<string[]> {
  const folder = join(here, 'java');
  const jars = await downloadJars('registry-client-jars', 'pom.xml', folder);
  const classes = await cached('registry-client', contentsOf(folder), async (path) => {
    await runOrThrow('javac', [...JAVA_LINT, '-d', path, '-cp', jars, join(folder, 'RegistryClient.java')]);
  });
  return ['java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', `${classes}:${jars}`, 'RegistryClient'];
}

/** Confluent's client depends on the SDKs of three clouds, so it is not among the project's own dependencies. */
export function javaScriptClients(): Promise<string> {
  const manifest = join(here, 'javascript', 'package.json');
  return cached('registry-clients-npm', [readFileSync(manifest, 'utf8')], async (cwd) => {
    copyFileSync(manifest, join(cwd, 'package.json'));
    await runOrThrow('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd, timeoutMs: 400_000 });
  });
}

function descriptorsOf(python: string): Promise<string> {
  return cached('registry-descriptors', contentsOf(SCHEMA_FILES), async (path) => {
    for (const name of ['order-1', 'order-2', 'order-3']) {
      const output = `--descriptor_set_out=${join(path, `${name}.pb`)}`;
      await runOrThrow(python, ['-m', 'grpc_tools.protoc', '-I.', '--include_imports', output, `${name}.proto`], {
        cwd: SCHEMA_FILES,
      });
    }
  });
}

export async function preparePrograms(): Promise<Toolchain<Programs>> {
  const what = await firstMissing(JAVA_REQUIREMENTS);
  if (what !== null) return { kind: 'missing', what };
  const [python, go, java, npm] = await Promise.all([
    preparePython(join(here, 'python', 'requirements.txt')),
    prepareGo(join(here, 'go')),
    javaCommand(),
    javaScriptClients(),
  ]);
  if (python.kind === 'missing') return python;
  if (go.kind === 'missing') return go;
  // The copies resolve their packages in the cache, and not among the project's dependencies.
  const scripts = await cached('registry-clients-js', [npm, ...contentsOf(join(here, 'javascript'))], async (path) => {
    for (const name of readdirSync(join(here, 'javascript')))
      copyFileSync(join(here, 'javascript', name), join(path, name));
    symlinkSync(join('..', basename(npm), 'node_modules'), join(path, 'node_modules'));
  });
  const commands = {
    python: [python.tools.python, join(here, 'python', 'client.py')],
    'confluent-js': [process.execPath, join(scripts, 'confluent.cjs')],
    kafkajs: [process.execPath, join(scripts, 'kafkajs.cjs')],
    java,
    go: [go.tools.program],
  };
  return { kind: 'ready', tools: { commands, descriptors: await descriptorsOf(python.tools.python) } };
}
