// A later @platformatic/kafka than that of package.json, where two of its dependencies would make npm warn on Node.js 20.
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { runOrThrow } from '../processes.ts';
import { cached } from '../toolchain.ts';

const PACKAGE = '@platformatic/kafka@1.35.0';

export const platformaticFolder = await cached('platformatic', [PACKAGE], async (cwd) => {
  writeFileSync(join(cwd, 'package.json'), '{}');
  await runOrThrow('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund', PACKAGE], { cwd });
});

export const platformatic = createRequire(join(platformaticFolder, 'package.json'))('@platformatic/kafka');
