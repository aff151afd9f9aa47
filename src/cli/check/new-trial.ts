/** Gives the check's engine real processes, shell commands and proxies. */
import { TcpProxy } from '../../net/tcp-proxy.ts';
import { checkedCluster } from '../../toolkit/check/cluster.ts';
import type { Dependency } from '../../toolkit/check/dependency.ts';
import { InputNumbers } from '../../toolkit/check/input-numbers.ts';
import { Rows } from '../../toolkit/check/rows.ts';
import type { CheckSpec } from '../../toolkit/check/spec.ts';
import { TopicFeeder } from '../../toolkit/check/topic-feeder.ts';
import { Traffic } from '../../toolkit/check/traffic.ts';
import { Trial } from '../../toolkit/check/trial.ts';
import type { Session } from '../../toolkit/control-api/session.ts';
import type { TemporaryBroker } from '../run/temporary-broker.ts';
import type { CheckArguments } from './check-arguments.ts';
import { CommandFeeder } from './command-feeder.ts';
import { passwordMask } from './dependency/passwords.ts';
import { idsQuery } from './ids-command.ts';
import { sampleSource } from './samples.ts';
import { ServiceProcesses } from './service.ts';

export async function newTrial(session: Session, broker: TemporaryBroker, command: CheckArguments): Promise<Trial> {
  const { flags } = command;
  const spec = specOf(command);
  const cluster = checkedCluster(session, broker.backend);
  const numbers = new InputNumbers(session.random);
  const [env, serviceEnv] = [{ ...broker.environment }, { ...broker.environment }];
  const dependencies: Dependency[] = [];
  for (const address of command.dependencies) {
    const traffic = new Traffic(numbers);
    const proxy = new TcpProxy(address, () => traffic.newInspector());
    dependencies.push({ name: address.name, misdirection: address.misdirection, traffic, proxy });
    Object.assign(env, address.variables);
    Object.assign(serviceEnv, address.through(await proxy.listen()));
  }
  const shell = { env, timeoutMs: flags.timeout, mask: passwordMask(command.dependencies, env) };
  const rowsOf = (flag: 'ids-command' | 'saved-command', text: string | undefined) =>
    text === undefined ? null : new Rows(idsQuery(flag, text, shell));
  return new Trial(spec, {
    cluster,
    numbers,
    dependencies,
    service: new ServiceProcesses(session, command, serviceEnv, shell.mask),
    feeder:
      flags.feedCommand === undefined
        ? new TopicFeeder(cluster, spec, numbers, sampleSource(flags))
        : new CommandFeeder(session, command, numbers, shell),
    rows: rowsOf('ids-command', flags.idsCommand),
    savedRows: rowsOf('saved-command', flags.savedCommand),
  });
}

function specOf({ delivery, deadLetterTopics, excludedTopics, flags }: CheckArguments): CheckSpec {
  const { instances, timeout, keyFormat, poison, tombstone, strict, failOnWarning } = flags;
  return {
    delivery,
    deadLetterTopics,
    excludedTopics,
    instances,
    timeoutMs: timeout,
    keyFormat,
    poison,
    hasTombstone: tombstone,
    acceptsGaps: strict === false,
    failsOnWarning: failOnWarning,
  };
}
