/**
 * The public names and signatures of a checkout's Python, Java and Go packages, as one fact per line. Each language reads
 * its own sources, so the lines do not depend on the file in which a name is defined.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryPath, runOrThrow, temporaryFolder } from '../support/processes.ts';
import { downloadJars, firstMissing, JAVA_REQUIREMENTS, preparePython, type Toolchain } from '../support/toolchain.ts';

type NameLister = Toolchain<(checkout: string) => Promise<string[]>>;

const program = (name: string): string => join(repositoryPath, 'test/release', name);

function ready(print: (packages: string) => Promise<string>): NameLister {
  const tools = async (checkout: string): Promise<string[]> =>
    [...new Set((await print(join(checkout, 'packages'))).trim().split('\n'))].sort();
  return { kind: 'ready', tools };
}

async function python(): Promise<NameLister> {
  const toolchain = await preparePython(join(repositoryPath, 'packages/python/tests/requirements.txt'));
  if (toolchain.kind === 'missing') return toolchain;
  return ready((packages) => {
    const env = { ...process.env, PYTHONPATH: join(packages, 'python/src') };
    return runOrThrow(toolchain.tools.python, ['-B', program('python_names.py')], { env });
  });
}

async function java(): Promise<NameLister> {
  const what = await firstMissing(JAVA_REQUIREMENTS);
  if (what !== null) return { kind: 'missing', what };
  return ready(async (packages) => {
    const sources = ['ottla', 'ottla-junit', 'ottla-spring'].flatMap((project) => {
      const root = join(packages, 'java', project, 'src/main');
      const paths = readdirSync(root, { recursive: true, encoding: 'utf8' });
      return paths.filter((path) => path.endsWith('.java')).map((path) => join(root, path));
    });
    const classPath = await thirdPartyJars(join(packages, 'java/ottla-spring/pom.xml'));
    return runOrThrow('java', ['-XX:TieredStopAtLevel=1', program('JavaNames.java'), classPath, ...sources]);
  });
}

/** Maven cannot resolve the project itself until Ottla's jars are built. */
export async function thirdPartyJars(pomPath: string): Promise<string> {
  const dependencies = readFileSync(pomPath, 'utf8').match(/<dependency>.*?<\/dependency>/gs) ?? [];
  const folder = temporaryFolder('release-jars');
  try {
    writeFileSync(
      join(folder.path, 'pom.xml'),
      `<project>
        <modelVersion>4.0.0</modelVersion><groupId>test</groupId><artifactId>names</artifactId><version>1</version>
        <dependencies>${dependencies.filter((each) => !each.includes('dev.ottla')).join('')}</dependencies>
      </project>`,
    );
    return await downloadJars('release-jars', 'pom.xml', folder.path);
  } finally {
    folder.remove();
  }
}

async function go(): Promise<NameLister> {
  const what = await firstMissing([{ what: 'go', command: 'go', args: ['version'] }]);
  if (what !== null) return { kind: 'missing', what };
  return ready((packages) => {
    const cwd = join(packages, 'go/ottlatest');
    return runOrThrow('go', ['run', program('go_names.go'), cwd], { cwd, env: { ...process.env, CGO_ENABLED: '0' } });
  });
}

/** A release keeps the lines of each language in `<language>.txt`. */
export const nameListers = { python, java, go };
