// Installs the clients. Nothing here runs a cloud vendor's library: that happens only in a network namespace.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOrThrow } from '../../support/processes.ts';
import {
  cached,
  downloadJars,
  firstMissing,
  JAVA_LINT,
  JAVA_REQUIREMENTS,
  prepareGo,
  prepareNamespaces,
  preparePython,
  type Toolchain,
} from '../../support/toolchain.ts';

const here = (path: string): string => join(import.meta.dirname, path);

const NPM_PACKAGES = [
  'kafkajs@2.2.4',
  'aws-msk-iam-sasl-signer-js@1.0.3',
  'mechanism-3@npm:@jm18457/kafkajs-msk-iam-authentication-mechanism@3.1.2',
  'mechanism-4@npm:@jm18457/kafkajs-msk-iam-authentication-mechanism@4.0.0',
];

async function nodeCommand(): Promise<string[]> {
  const project = await cached('cloud-logins-npm', NPM_PACKAGES, async (cwd) => {
    writeFileSync(join(cwd, 'package.json'), '{}');
    await runOrThrow('npm', ['install', '--ignore-scripts', '--no-audit', ...NPM_PACKAGES], {
      cwd,
      timeoutMs: 300_000,
    });
  });
  return [process.execPath, here('node/client.js'), project];
}

async function javaCommand(): Promise<string[]> {
  const jars = await downloadJars('cloud-logins-jars', 'pom.xml', here('java'));
  const source = here('java/Client.java');
  const classes = await cached('cloud-logins-java', [jars, readFileSync(source, 'utf8')], async (path) => {
    await runOrThrow('javac', [...JAVA_LINT, '-d', path, '-cp', jars, source], { timeoutMs: 300_000 });
  });
  return [
    'java',
    '-XX:TieredStopAtLevel=1',
    '-XX:+UseSerialGC',
    '-XX:-UsePerfData',
    '-cp',
    `${classes}:${jars}`,
    'Client',
  ];
}

/** Returns the command of each language's program. */
export async function prepareClients(): Promise<Toolchain<Record<string, string[]>>> {
  const namespaces = await prepareNamespaces();
  if (namespaces.kind === 'missing') return namespaces;
  const what = await firstMissing([...JAVA_REQUIREMENTS, { what: 'openssl', command: 'openssl', args: ['version'] }]);
  if (what !== null) return { kind: 'missing', what };
  const [node, java, python, go] = await Promise.all([
    nodeCommand(),
    javaCommand(),
    preparePython(here('python/requirements.txt')),
    prepareGo(here('go')),
  ]);
  if (python.kind === 'missing') return python;
  if (go.kind === 'missing') return go;
  return {
    kind: 'ready',
    tools: { node, java, python: [python.tools.python, here('python/client.py')], go: [go.tools.program] },
  };
}
