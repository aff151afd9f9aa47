// Bundles the web console into dist/bundle/console/. build.js calls it; `node scripts/build-console.js` rebuilds only the
// console, which takes about a second.
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const root = dirname(import.meta.dirname);
const source = join(root, 'src/toolkit/console');

/** The shared style sheets come first, so that a view's own rules take precedence. */
function styleSheets() {
  const shared = ['base.css', join('ui', 'ui.css')];
  const others = readdirSync(source, { encoding: 'utf8', recursive: true }).filter(
    (path) => path.endsWith('.css') && !shared.includes(path),
  );
  const own = [...shared, ...others.sort()].map((path) => join(source, path));
  return [join(root, 'node_modules/uplot/dist/uPlot.min.css'), ...own];
}

/** Returns the IDs of the bundled modules. */
export async function buildConsole() {
  const dir = join(root, 'dist/bundle/console');
  mkdirSync(dir, { recursive: true });
  const { rolldown } = await import('rolldown');
  const bundle = await rolldown({
    input: { app: join(source, 'main.tsx') },
    platform: 'browser',
    tsconfig: join(source, 'tsconfig.json'),
    // A browser cannot load an unresolved import, such as a Node built-in, so every warning fails the build.
    onLog: (level, log, report) => report(level === 'warn' ? 'error' : level, log),
  });
  const { output } = await bundle.write({ dir, format: 'esm', minify: true, codeSplitting: false });
  await bundle.close();
  writeFileSync(
    join(dir, 'app.css'),
    styleSheets()
      .map((path) => readFileSync(path, 'utf8'))
      .join('\n'),
  );
  for (const name of ['index.html', 'icon.svg']) copyFileSync(join(source, name), join(dir, name));
  return output[0].moduleIds;
}

if (import.meta.main) await buildConsole();
