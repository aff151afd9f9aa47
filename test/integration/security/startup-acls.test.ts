import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { parseAclFile } from '../../../src/local/acl-file.ts';
import { sendOne } from '../../support/clients/secured-client.ts';
import { temporaryFolder } from '../../support/processes.ts';

const users = ['admin', 'bob'].map((username) => ({ username, password: 'x' }));
const rule = { principal: 'bob', operation: 'WRITE', topic: 'orders' } as const;
const OPTIONS = { port: 0, users, acl: true, acls: [rule], topics: [{ name: 'orders' }] };

function newDataDir(): string {
  const folder = temporaryFolder('startup-acls');
  onTestFinished(() => folder.remove());
  return join(folder.path, 'data');
}

describe('the acls option', { timeout: 60_000 }, () => {
  test('adds the missing ACLs at each start, and keeps the others', async () => {
    const dataDir = newDataDir();
    for (const count of [1, 2]) {
      const broker = await Broker.start({ ...OPTIONS, dataDir });
      onTestFinished(() => broker.stop());
      expect(await sendOne(broker.bootstrapServers, { user: users[1] }, 'orders')).toBe(count - 1);
      expect(await broker.acls()).toHaveLength(count);
      await broker.addAcls({ ...rule, operation: 'READ' });
      await broker.stop();
    }
  });

  test.each([
    [{ topic: 'a,b' }, 'matches no topic'],
    [{ principal: 'bob ' }, 'spaces'],
    [{ principal: 'user:bob' }, 'such as User:bob'],
  ])('%j causes a warning', async (fields, reason) => {
    const warn = vi.fn();
    const broker = await Broker.start({
      ...OPTIONS,
      ephemeral: true,
      acls: [{ ...rule, ...fields }],
      logger: { warn },
    });
    await broker.stop();
    expect(JSON.stringify(warn.mock.calls)).toContain(reason);
  });

  test('neither a reset nor the restart of one broker brings back a removed ACL', async () => {
    const cluster = await Broker.start({ ...OPTIONS, ephemeral: true, brokers: 4 });
    onTestFinished(() => cluster.stop());
    await cluster.reset();
    expect(await cluster.removeAcls(rule)).toHaveLength(1);
    await cluster.reset();
    await cluster.restart(2);
    expect(await cluster.acls()).toEqual([]);
  });

  test.each([
    [{ acl: false }, 'would not be enforced'],
    [{ acl: false, brokers: 3 }, 'would not be enforced'],
    [{ acl: false, authorizer: () => true }, 'cannot be combined'],
    [{ acls: rule }, 'must be an array'],
    [{ acls: [rule, { ...rule, topik: 'x' }] }, 'acls[1]: there is no field "topik"'],
    [{ acls: [{ ...rule, host: 'localhost' }], brokers: 3 }, 'would match no client'],
    [{ acls: [{ ...rule, host: '127.0.0.0/8' }] }, 'metadata.version'],
  ])('%j stops the start, and leaves no data', async (options, message) => {
    const dataDir = newDataDir();
    await expect(Broker.start({ ...OPTIONS, dataDir, ...options } as never)).rejects.toThrow(message);
    expect(existsSync(dataDir)).toBe(false);
  });
});

describe('an ACL file', () => {
  const rules = [rule, { ...rule, principal: 'Müller' }];
  const [first, second] = rules.map((each) => JSON.stringify(each));
  const parse = (content: string | Buffer) => parseAclFile('acls.json', Buffer.from(content), 'add');

  test.each([
    ['an indented array', JSON.stringify(rules, null, 2)],
    ['JSON Lines from Windows', Buffer.from(`\ufeff${first}\r\n\r\n${second}\r\n`, 'utf16le')],
    ['indented objects', rules.map((each) => JSON.stringify(each, null, 2)).join('\n')],
    ['concatenated files', `\ufeff[${first}]\n\ufeff[${second}]\n`],
  ])('may be %s', (_, content) => {
    expect(parse(content).map(({ principal }) => principal)).toEqual(['User:bob', 'User:Müller']);
  });

  test.each([
    [`[\n${second},\n{"topic":"t"}]`, 'line 3: principal is required'],
    [`${second}\r\n{"principal":"x","topic":"t"}`, 'line 2: No operation applies'],
    [`[${first},\n]`, 'line 2 is not valid JSON'],
    [`[${first}`, 'unexpected end'],
    ['{"principal":"x","topic":"a","topic":"b"}', '"topic" appears twice'],
    ['\r\n', 'is empty'],
    ['["bob"]', 'must be an object'],
    [Buffer.from(`${first}\n${second}`, 'latin1'), 'line 2: the text is not valid UTF-8'],
  ])('with mistake %# is refused', (content, message) => {
    expect(() => parse(content)).toThrow(message);
  });
});
