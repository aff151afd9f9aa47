// The installation steps of the published packages, which replace those that build from a clone.
import { goModulePath } from './go.ts';

export interface Publication {
  /** An address on GitHub, which also serves the archives and the image. */
  readonly repository: string;
  readonly group: string;
  readonly version: string;
}

/** `paths` is a prefix. The passage must occur in at least one file that has it. */
export type Edit = readonly [paths: string, passage: string | RegExp, replacement: string];

const shell = (...lines: string[]): string => ['```sh', ...lines, '```'].join('\n');

/** Matches from `start` to the end of the next code block. */
const throughBlock = (start: string): RegExp => new RegExp(`${start}.*?^\`{3}$`, 'gms');

const npmEdits = ({ version }: Publication): Edit[] => [
  [
    'README.md',
    /In a fresh clone, each.*?(?=In a second terminal)/gs,
    `Install Ottla in a project, and start it:

${shell('mkdir my-app && cd my-app && npm init -y', 'npm install --save-dev ottla', 'npx ottla start')}

The broker serves on \`localhost:9092\`, with its data in \`./data\`. `,
  ],
  [
    'README.md',
    throughBlock('Nothing is published yet'),
    `Your project needs Ottla, a Kafka client and a test runner:\n\n${shell('npm install --save-dev ottla kafkajs vitest@5')}`,
  ],
  ['README.md', 'To work on Ottla, read', 'To work on Ottla, run `npm test` in a clone, and read'],
  ['docs/start/tutorial.md', /Nothing is published yet.*install it/g, 'Install Ottla'],
  ['docs/start/install.md', /Nothing is published yet.*? in a project/g, 'Install Ottla in a project'],
  ['docs/start/', 'npm pack\ncd ..\n', ''],
  ['docs/start/', /(\.\.\/ottla|(ottla@)?\/path\/to)\/ottla-[\d.]+tgz/g, 'ottla'],
  ['docs/start/install.md', 'can replace the tarball', 'installs an unreleased commit'],
  ['docs/start/ci.md', / Nothing is published yet.*\n.*/g, ''],
  ['docs/migrate/migrating.md', /npm start( --)?/g, 'npx ottla start'],
  ['examples/', /file:\.\.\/\.\.\/ottla-[\d.]+tgz/g, `^${version}`],
  ['examples/', 'npm install && npm pack\n', ''],
  ['examples/', ' The project installs Ottla from the packed file.', ''],
];

const pythonEdits = ({ repository }: Publication): Edit[] => [
  [
    'docs/start/python.md',
    /The package is not published yet.*/g,
    `Activate your project's virtual environment, and install the package:

${shell('pip install ottla')}

To try an unreleased commit, use one of these commands instead:`,
  ],
  ['docs/start/python.md', 'REPOSITORY_URL', repository],
  ['examples/', '../../packages/python', 'ottla'],
];

function goEdits({ repository, version }: Publication): Edit[] {
  const module = goModulePath({ repository, version });
  return [
    [
      'docs/start/go.md',
      /Nothing is published yet\. (.*?), point (.*?), and install the broker(.*?)A release needs .*?```text(.*?)(?=Tests never)/gs,
      '$1, add the package, and install the broker:\n\n```sh$4To try an unreleased commit, point $2, and import `ottla/ottlatest`$3',
    ],
    ['docs/start/go.md', 'REPOSITORY/packages/go', module],
    ['', '"ottla/ottlatest"', `"${module}/ottlatest"`],
    ['examples/go-franz/go.mod', 'ottla v0.0.0', `${module} v${version}`],
    ['examples/go-franz/go.mod', /\nreplace ottla .*\n/g, ''],
    ['examples/go-franz/README.md', /, which `go run .* installs|\n`go.mod` finds .*/g, ''],
    // go.sum cannot have the module's hash, which is known only when the release is built.
    ['examples/go-franz/README.md', 'go test', `go mod tidy\ngo run ${module}/cmd/install\ngo test`],
  ];
}

const archiveEdits = ({ repository }: Publication): Edit[] => [
  [
    'docs/start/archives.md',
    throughBlock('No archive is published yet'),
    `Download the archive for your platform from the [latest release](${repository}/releases/latest).`,
  ],
  ['docs/start/archives.md', 'dist/packages/archives/', ''],
];

function imageEdits({ repository }: Publication): Edit[] {
  const image = `ghcr.io${new URL(repository).pathname.toLowerCase()}`;
  return [
    ['', /(?<=image: )(registry\.example\.com\/)?ottla\b/g, image],
    ['README.md', ', after `docker build -t ottla .`', ''],
    ['docs/start/ci.md', /Push the (\S+) to your registry\./g, 'Run the $1 as a service.'],
    ['docs/start/containers.md', 'It is not published yet, so build it in a clone', 'Start a broker'],
    ['docs/start/containers.md', /docker build .*\n(docker run .*) ottla /g, `$1 ${image} `],
    [
      'docs/start/containers.md',
      'Use the tag `7.9.0` from the build command above.',
      `Give the image a tag that they accept, with \`docker pull ${image} && docker tag ${image} ottla:7.9.0\`.`,
    ],
    ['docs/migrate/kafka-image.md', /\[build (Ottla's\]\S+), and name it/g, 'name [$1'],
  ];
}

const mavenEdits = ({ group }: Publication): Edit[] => [
  [
    'docs/start/java.md',
    /The packages are not published yet.*?Then add the repository and/gs,
    'The packages are on Maven Central. Add',
  ],
  ['docs/start/java.md', /Maven keeps its first copy .*? build again\. /g, ''],
  ['docs/start/java.md', /maven\("file:.*"\)/g, 'mavenCentral()'],
  ['', /^ *<repositories>\s*<repository>\s*<id>ottla<.*?<\/repositories>\n+/gms, ''],
  ['examples/', /^ *<!-- `npm run package`.*\n *<ottla\.repository>.*\n/gm, ''],
  ['examples/', /\/\/ `npm run package`.*?(?=mavenCentral)/gs, ''],
  ['examples/', /^npm install && npm run package .*\n| The first builds the jars\./gm, ''],
  ['examples/', ', Gradle, and Maven to build the packages', ' and Gradle'],
  // The names of Java's packages stay.
  ['', /dev\.ottla(?=:ottla|<\/groupId>|", "ottla)/g, group],
];

/** Maven can follow in a later release. While `page` has the words "published yet", its edits are still to be made. */
export const EDIT_SETS = [
  { page: 'README.md', isMaven: false, sources: [npmEdits, pythonEdits, goEdits, archiveEdits, imageEdits] },
  { page: 'docs/start/java.md', isMaven: true, sources: [mavenEdits] },
] as const;
