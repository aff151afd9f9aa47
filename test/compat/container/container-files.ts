// Reads what the Dockerfile and compose.yaml tell a container engine. It understands only the forms that those two files use.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryPath } from '../../support/processes.ts';

const read = (name: string): string => readFileSync(join(repositoryPath, name), 'utf8');

function find(text: string, pattern: RegExp): string {
  const found = pattern.exec(text)?.[1];
  if (found === undefined) throw new Error(`${pattern} is not in:\n${text}`);
  return found;
}

/** Commands must be in the exec form, which is JSON: a shell in front of the broker would swallow signals. */
export function readImage() {
  const stage = read('Dockerfile')
    .split(/^FROM /m)
    .at(-1)!;
  const instruction = (name: string): string => find(stage, new RegExp(`^${name} (.+)$`, 'm'));
  return {
    entrypoint: JSON.parse(instruction('ENTRYPOINT')) as string[],
    healthCheck: JSON.parse(instruction('HEALTHCHECK .*CMD')) as string[],
    userId: Number.parseInt(instruction('USER'), 10),
    workingDirectory: instruction('WORKDIR'),
    volume: instruction('VOLUME'),
    port: Number(instruction('EXPOSE')),
    /** The file behind the `ottla` command, relative to the checkout. */
    command: find(stage, /ln -s \/opt\/ottla\/(\S+) \/usr\/local\/bin\/ottla/),
  };
}

export function readService(variables: Readonly<Record<string, string>>) {
  const text = read('compose.yaml')
    .replace(/^ *#.*\n/gm, '')
    .replace(/\$\{(\w+):-([^}]*)\}/g, (_, name: string, fallback: string) => variables[name] ?? fallback);
  const block = (key: string): string => find(text, new RegExp(`^ {4}${key}:\\n((?: {6}.*\\n)+)`, 'm'));
  const [host, hostPort, port] = find(block('ports'), /"(.+)"/).split(':');
  return {
    name: find(text, /^services:\n {2}(\w+):/m),
    environment: Object.fromEntries(
      [...block('environment').matchAll(/(\w+): "(.*)"/g)].map((match) => match.slice(1)),
    ),
    mapping: { host: host!, hostPort: Number(hostPort), port: Number(port) },
    volume: find(block('volumes'), /:(.+)"/),
  };
}
