/** A temporary broker must run beside the project's own, so it does not use the addresses of the project file. */
import { printable } from '../../base/printable.ts';
import type { StartPlan } from '../../local/start/plan.ts';
import { shellWord } from '../invocation.ts';

const LISTENER_SETTING = /^(listener\.name|ssl|sasl)\./;

export function ignoredPortOf({ file, port }: StartPlan): number | undefined {
  const filePort = file?.options.port;
  return filePort && filePort !== port ? filePort : undefined;
}

/** Says that the file's listeners are left out, and how to use them. Returns null if none are. */
export function ignoredListenersOf({ file, settings, frontEnd, cluster, port }: StartPlan): string | null {
  const config = file?.options.config ?? {};
  if (file === null || config['listeners'] === undefined || settings.has('listeners')) return null;
  const servedPort = /^PLAINTEXT:\/\/[^,]*:(\d+)$/i.exec(String(config['listeners']).trim())?.[1];
  if (Number(servedPort) === port) return null;

  const fact = `This broker does not use the listeners of ${file.path}, so that it can run beside another one.`;
  if (cluster !== null) return printable(`${fact} A cluster chooses its own.`);

  const names = ['listeners', 'advertised.listeners'].filter((name) => name in config && !settings.has(name));
  const flags = names.map((name) => `--override ${shellWord(`${name}=${config[name]}`)}`);
  const remedy =
    frontEnd.syntax === 'flags'
      ? `${port ? 'replace --port with' : 'add'} ${flags.join(' ')}`
      : `repeat ${names.join(' and ')} in the option 'config'`;
  return printable(`${fact} If the tests connect to them, ${remedy}`);
}

/** Whether a warning is only about settings of the file that its listeners would have used. */
export function blamesListenerSettings({ file }: StartPlan, { names }: { readonly names?: unknown }): boolean {
  const isOfListeners = (name: string): boolean => LISTENER_SETTING.test(name) && name in (file?.options.config ?? {});
  return Array.isArray(names) && names.every(isOfListeners);
}
