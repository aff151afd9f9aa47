// Runs the built `ottla check` on the cases that prove the wiring, and compares the results of the Node.js program with the manual.
// OTTLA_TEST_MATRIX=all runs every case.
// With `--reporter=verbose --silent=false`, it prints each result and its duration.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { isShown } from '../../support/page-steps.ts';
import { freePort, repositoryPath, run } from '../../support/processes.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { casesOf, LANGUAGES, SHAPES } from './cases.ts';
import { prepareProgram } from './programs.ts';
import { createStore, PASSWORD } from './stores.ts';
import { WIRED } from './wired.ts';

// These tests mostly wait. To measure their durations, set OTTLA_TEST_JOBS=1.
vi.setConfig({ maxConcurrency: Number(process.env['OTTLA_TEST_JOBS'] ?? 8) });

const main = join(repositoryPath, 'dist', 'bundle', 'main.cjs');
const manual = readFileSync(join(repositoryPath, 'docs', 'testing', 'check.md'), 'utf8').replace(/\\\n +/g, '');
/** The output that the manual shows, by the arguments of its command. */
const recipes = new Map(
  [...manual.matchAll(/^ottla check (.*) -- npm start\n```\n\n```text\n([^`]*)```/gm)].map(([, args, output]) => [
    args,
    output!,
  ]),
);

test('the manual shows the output for each shape', () => {
  const shapes = ['sink', 'processor', 'endpoint', 'saving-endpoint', 'poison'] as const;
  expect([...recipes.keys()]).toEqual(shapes.map((shape) => SHAPES[shape].args));
});

const isChosen = ({ name }) => process.env['OTTLA_TEST_MATRIX'] === 'all' || WIRED.includes(name);

for (const language of LANGUAGES) {
  const program = await prepareProgram(language);

  describe.skipIf(program.kind === 'missing').concurrent(suiteTitle(`ottla check with ${language}`, program), () => {
    for (const { name, shape, form } of casesOf(language).filter(isChosen)) {
      test(`${name} gets ${form === 'safe' ? 'PASS' : 'FAIL'}`, { timeout: 1_200_000 }, async ({ expect }) => {
        let args: string = SHAPES[shape].args;
        if (language === 'java')
          args = args.replace(/--dependency \S+/, (flag) => flag.replaceAll('DATABASE', 'SPRING_DATASOURCE'));
        const env = { ...process.env, ...(await createStore(shape)).env, PORT: String(await freePort()) };
        // On a busy machine, Spring can take more than the default minute to start.
        if (language === 'java') args += ' --timeout 150';
        const script = `exec "$0" "${main}" check ${args} -- "$@"`;
        const words = [process.execPath, ...toolsOf(program), shape, form];
        const startMs = performance.now();
        const { exitCode, stdout, stderr } = await run('sh', ['-c', script, ...words], {
          env,
          timeoutMs: 1_100_000,
          ownSession: true,
        });
        console.log(`${name} took ${Math.round((performance.now() - startMs) / 1000)} s: ${stdout}`);

        expect(exitCode, stderr + stdout).toBe(form === 'safe' ? 0 : 7);
        expect(stderr + stdout).not.toContain(PASSWORD);
        expect(stdout).toContain('no-faults (met)');
        if (form === 'safe' && args.includes('--dependency')) expect(stdout).toContain('was down');
        // With TLS, the check cannot tell that a request is a write.
        const output = recipes.get(args)?.replace('a write to', shape === 'tls' ? 'a request to' : 'a write to');
        if (language === 'node' && form === 'lossy' && output !== undefined)
          expect(isShown(stdout, { output, varies: true }), `The manual does not show:\n${stdout}`).toBe(true);
      });
    }
  });
}
