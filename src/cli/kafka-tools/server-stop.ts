/** `kafka-server-stop`. Kafka's script searches the process list, whereas this signals only brokers that have a record. */

import { constants } from 'node:os';
import { ottlaClient } from '../../base/suggestion.ts';
import { requestStop, sendSignal } from '../../io/process-records.ts';
import { forUser } from '../invocation.ts';
import { type Instance, runningInstances } from '../running-brokers.ts';
import type { Tool } from './tool.ts';
import { ToolError } from './tool-error.ts';

export const kafkaServerStop: Tool = {
  summary: "Signals all of Ottla's brokers on this machine to stop, with $SIGNAL or SIGTERM, and does not wait.",
  options: {
    'node-id': { value: 'id', help: 'stop only the brokers that have this node.id' },
    'process-role': { value: 'roles', help: 'without --node-id, stop only the nodes that have exactly these roles' },
  },
  async run({ options, output }) {
    const nodeId = options.integer('node-id');
    const roles = options.get('process-role')?.split(',').sort().join();
    const signal = signalOf(process.env['SIGNAL'] || 'TERM');
    const running = await runningInstances();
    if (running.length === 0) {
      await output.lines(['No kafka server to stop']);
      return 1;
    }
    const selected = running.filter(({ brokers, processRoles }) =>
      nodeId === undefined
        ? roles === undefined || roles === processRoles?.toSorted().join()
        : brokers.some((broker) => broker.nodeId === nodeId),
    );
    const cluster = selected.find(({ brokers }) => brokers.length > 1);
    if (nodeId !== undefined && cluster !== undefined) {
      const address = cluster.brokers.flatMap(({ bootstrapServers }) => bootstrapServers ?? []).join(',');
      const kill = forUser(ottlaClient('broker', 'kill', String(nodeId)), ['-b', address]);
      throw new ToolError(
        `Node ${nodeId} belongs to a cluster whose supervisor would restart it, so nothing was stopped. Use "${kill}".`,
      );
    }
    if (selected.length === 0) output.warn('No broker that has started matches, so none was stopped.');
    for (const instance of selected) await send(signal, instance);
    return 0;
  },
};

/** Accepts what `kill -s` accepts. */
function signalOf(text: string): number {
  const name = `SIG${text.toUpperCase().replace(/^SIG/, '')}`;
  const found = Object.entries(constants.signals).find(([each, number]) => each === name || String(number) === text);
  if (found === undefined) throw new ToolError(`SIGNAL must name a signal, such as TERM or KILL, but is "${text}".`);
  return found[1];
}

async function send(signal: number, instance: Instance): Promise<void> {
  const { pid, state, pipe } = instance;
  const isKill = signal === constants.signals.SIGKILL;
  // A second stop signal would abort a clean shutdown.
  if (state === 'stopping' && !isKill) return;
  // On Windows, every signal would kill the process.
  const code = pipe === undefined || isKill ? sendSignal(pid, signal) : await requestStop(instance);
  if (code !== null) throw new ToolError(`Cannot signal process ${pid}: ${code}.`);
}
