// Each library's ways of reading give the same records, errors and members with the shortcuts on and off.

import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'ottla';
import { expect, onTestFinished, test } from 'vitest';
import { startWithOptions } from '../../support/clusters/managed.ts';
import { startProcess } from '../../support/processes.ts';
import { until } from '../../support/until.ts';
import { LIBRARIES } from './readers/libraries.ts';

const CAP_MS = 500;
/** A stall is longer than the cap, and than the time that fast rejoin gives a client to reconnect. */
const STALL_MS = 600;
const RUN_MS = 200;
const VALUES = ['at the start', 'after a wait', 'after a join'];
const RUNS = [false, true].flatMap((isStarved) => [false, true].map((hasShortcuts) => ({ isStarved, hasShortcuts })));

const topicOf = (reader) => reader.split(':')[1];

/** Suspends the process for most of the time, until the returned function is called. */
function starve(child) {
  let timer: NodeJS.Timeout;
  const signal = (stops) => {
    child.kill(stops ? 'SIGSTOP' : 'SIGCONT');
    timer = setTimeout(signal, stops ? STALL_MS : RUN_MS, !stops);
  };
  signal(true);
  return () => {
    clearTimeout(timer);
    child.kill('SIGCONT');
  };
}

async function observe([program, ...args], { members, others }, { isStarved, hasShortcuts }) {
  const readers = [...members, ...others];
  const groups = members.map(topicOf);
  const topics = [...new Set(readers.map(topicOf))];
  const broker = await startWithOptions({
    ephemeral: true,
    topics: topics.map((name) => ({ name, partitions: 1 })),
    config: {
      'offsets.topic.num.partitions': 1,
      'ottla.fast.rejoin.enable': hasShortcuts,
      'ottla.fetch.max.wait.ms': hasShortcuts ? CAP_MS : 0,
    },
  });
  const kafka = await connect(broker.line.bootstrapServers);
  const output = Object.fromEntries(readers.map((reader) => [reader, []]));
  const processes = [];
  const start = (names) => {
    const running = startProcess(program, [...args, broker.line.bootstrapServers, ...names], {
      onStdoutLine(line) {
        const [reader, ...words] = line.split(' ');
        output[reader]?.push(words.join(' '));
      },
    });
    onTestFinished(() => running.stop('SIGKILL'));
    processes.push(running);
  };
  const produce = (value) => Promise.all(topics.map((topic) => kafka.produce(topic, [{ value }])));
  const received = (names, value) =>
    until(
      () => {
        for (const running of processes) expect(running.child.exitCode, running.output()).toBeNull();
        return names.filter((name) => !output[name].some((text) => text === value || text.startsWith('error')));
      },
      (waiting) => waiting.length === 0,
    );
  const settled = async (memberCount) => {
    const described = await until(
      () => sleep(200).then(() => Promise.all(groups.map((group) => kafka.group(group)))),
      (all) =>
        all.every((group) => group.state === 'Stable' && group.members.length === memberCount && group.lag === 0),
    );
    return described.flatMap((group) => group.members.map(({ memberId }) => memberId));
  };

  await produce(VALUES[0]);
  start(members);
  await received(members, VALUES[0]);
  if (others.length > 0) start(others);
  await received(others, VALUES[0]);
  const firstMembers = await settled(1);
  if (isStarved) onTestFinished(starve(broker.child));

  await sleep(4 * CAP_MS);
  await produce(VALUES[1]);
  await received(readers, VALUES[1]);
  await sleep(2 * CAP_MS);
  await settled(1);

  start(members);
  await settled(2);
  await produce(VALUES[2]);
  await received(readers, VALUES[2]);
  const lastMembers = await settled(2);
  const stayedCount = new Set(firstMembers.filter((id) => lastMembers.includes(id))).size;
  return { isStarved, hasShortcuts, output, stayedCount };
}

test.for(LIBRARIES)('$name reads the same with the shortcuts on and off', async (library, { skip }) => {
  const toolchain = await library.prepare();
  if (toolchain.kind === 'missing') skip(`${toolchain.what} missing`);
  // Only the topic "shared" has both a member and readers outside its group.
  const members = [...library.grouped.map((way) => `${way}:${way}`), 'group:shared'];
  const others = library.ungrouped.flatMap((way) => [`${way}:${way}`, `${way}:shared`]);
  // Every run must have ended before the test does, or it could start a process that nothing stops.
  const results = await Promise.allSettled(RUNS.map((run) => observe(toolchain.tools, { members, others }, run)));
  const output = Object.fromEntries([...members, ...others].map((reader) => [reader, VALUES]));
  expect(results.map(({ value, reason }) => value ?? reason)).toEqual(
    RUNS.map((run) => ({ ...run, output, stayedCount: members.length })),
  );
});
