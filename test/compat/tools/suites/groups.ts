// kafka-consumer-groups while a console consumer is a member of the group.

import { describe, expect, test } from 'vitest';
import { expectSame, type Side, type Sides, sortedLines, words } from '../../java/comparison.ts';
import { GROUP_PROTOCOLS } from '../tool-script.ts';

const tool = 'kafka-consumer-groups';

/** Column widths, the order of rows and generated member ids are left out. */
async function table(side: Side, args: readonly string[]): Promise<string> {
  return sortedLines(words(await side.outcome(tool, args)).replace(/ [\w-]{22} (?=\/127)/g, ' <uuid> '));
}

export function groupSuite(sides: () => Sides): void {
  describe('kafka-consumer-groups', () => {
    test.each(GROUP_PROTOCOLS)('describes a group with a member, and refuses to change it (%s)', async (protocol) => {
      const name = `live-${protocol}`;
      const group = ['--group', name];
      const text = await expectSame(sides(), async (side) => {
        await side.output('kafka-topics', ['--create', '--topic', name, '--partitions', '2']);
        const lines = Array.from({ length: 20 }, (_, index) => `k${index}\tv${index}`);
        await side.produce(name, lines, ['--reader-property', 'parse.key=true']);
        const member = side.start('kafka-console-consumer', [
          ...['--topic', name, ...group, '--from-beginning', '--command-property', `group.protocol=${protocol}`],
          ...['--command-property', 'client.id=live', '--command-property', 'auto.commit.interval.ms=200'],
        ]);
        const described = (...args: string[]) =>
          expect.poll(async () => (await side.run(tool, ['--describe', ...group, ...args])).stdout, {
            timeout: 120_000,
            interval: 100,
          });
        try {
          await described('--state').toMatch(/Stable/);
          // The output is stable once the member has committed the end of both partitions.
          await described().toMatch(/(live-\w+ +\d +(\d+) +\2 +0 [\s\S]*){2}/);
          let seen = '';
          for (const args of [
            ['--describe'],
            ['--describe', '--members', '--verbose'],
            ['--describe', '--state', '--verbose'],
            ['--reset-offsets', '--to-earliest', '--all-topics', '--execute'],
            ['--delete'],
          ]) {
            seen += `${await table(side, [...args, ...group])}\n`;
          }
          return seen;
        } finally {
          await member.stop();
        }
      });
      expect(text).toContain(`${name} ${name} 1`);
    });
  });
}
