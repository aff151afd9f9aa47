// A Windows machine with Node.js and npm, as their installer leaves it.
import { cpSync, existsSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buildNodeRuntime } from '../../../scripts/packaging/node-runtime.ts';
import { runOrThrow } from '../../support/processes.ts';
import type { System } from '../readme/reader.ts';
import { outputOf } from './smoke.ts';
import { startWine } from './wine.ts';

export type Windows = Awaited<ReturnType<typeof startWindows>>;

export async function startWindows(programs: string) {
  const wine = await startWine(programs);
  const node = join(wine.drive, 'node');
  buildNodeRuntime('win-x64', node);
  // npm is plain JavaScript, so the host's copy runs there too.
  const npm = dirname(dirname(realpathSync((await runOrThrow('sh', ['-c', 'command -v npm'])).trim())));
  cpSync(npm, join(node, 'node_modules/npm'), { recursive: true });
  for (const name of ['npm.cmd', 'npx.cmd']) cpSync(join(npm, 'bin', name), join(node, name));

  const config = async (name: string) => (await runOrThrow('npm', ['config', 'get', name])).trim();
  const authorities = process.env['NODE_EXTRA_CA_CERTS'] ?? (await config('cafile'));
  if (existsSync(authorities)) cpSync(authorities, join(node, 'ca.pem'), { dereference: true });
  const variables = {
    WINEPATH: 'C:\\node',
    npm_config_registry: await config('registry'),
    ...(existsSync(authorities) && { npm_config_cafile: 'C:\\node\\ca.pem' }),
    npm_config_audit: 'false',
    npm_config_fund: 'false',
    npm_config_update_notifier: 'false',
    npm_config_yes: 'false',
    // kafkajs causes this warning, as the tutorial says.
    NODE_OPTIONS: '--disable-warning=TimeoutNegativeWarning',
  };
  const shell = wine.shell(variables);
  /** In a clone, npx links the package into its cache with a junction, which Wine lacks. */
  const withoutJunction =
    (start: typeof shell.cmd): typeof shell.cmd =>
    (line, cwd, more) =>
      existsSync(join(cwd, 'src/main.ts')) && line.startsWith('npx ottla ')
        ? start(line.replace('npx ottla', 'node dist/bundle/main.cjs'), cwd, {
            ...more,
            OTTLA_LAUNCHER: 'C:\\node\\npx.cmd\nottla',
          })
        : start(line, cwd, more);
  const [cmd, inConsole] = [shell.cmd, shell.console].map(withoutJunction);
  const system: System = {
    async run(command, cwd) {
      const output = await outputOf(cmd(command, cwd));
      return { output, cwd: join(cwd, /^cd (.*)/.exec(command)?.[1] ?? '.') };
    },
    async onTerminal(command, cwd, more) {
      const running = inConsole(command, cwd, more);
      await running.exited;
      return running.output();
    },
    open: (command, cwd) => cmd(command, cwd),
    npmOutlivesInterrupt: false,
  };
  return { ...wine, ...shell, variables, system };
}
