import { describe, expect, test, vi } from 'vitest';
import { parseCommandLine } from '../../../src/cli/command-line.ts';
import { topicConfigs } from '../../../src/config/definitions/topic-configs.ts';
import { parseTopicSpec } from '../../../src/config/sources/topic-spec.ts';

// The parser prints its help and its usage errors.
for (const stream of [process.stdout, process.stderr]) vi.spyOn(stream, 'write').mockReturnValue(true);

const parse = (...args: string[]) => parseCommandLine(args, '9.9.9');

describe('the command line', () => {
  test('without arguments starts a broker with everything at its default', () => {
    expect(parse()).toEqual({
      kind: 'start',
      foundProjects: [],
      managed: null,
    });
  });

  test('takes a release version', () => {
    expect(parse('--release-version', '4.4')).toMatchObject({ kind: 'start', releaseVersion: '4.4' });
  });

  test('takes a number of brokers, from 1 to 1000', () => {
    expect(parse('--brokers', '3')).toMatchObject({ kind: 'start', brokers: 3 });
    for (const wrong of ['0', '-1', '1001', 'x', '2.5', '']) {
      expect(parse('--brokers', wrong), wrong).toEqual({ kind: 'exit', code: 2 });
    }
  });

  test('refuses a data directory for an ephemeral broker', () => {
    expect(parse('--ephemeral', '--data-dir', 'kafka')).toEqual({ kind: 'exit', code: 2 });
  });

  test('takes a properties file with and without the word start', () => {
    expect(parse('start', 'server.properties')).toMatchObject({ kind: 'start', propertiesFile: 'server.properties' });
    expect(parse('server.properties')).toMatchObject({ kind: 'start', propertiesFile: 'server.properties' });
  });

  test('collects repeated options', () => {
    const command = parse('--override', 'a.b=1', '--override', 'c=x=y', '--topic', 'orders:3', '--topic', 'audit');
    expect(command).toMatchObject({
      config: { 'a.b': '1', c: 'x=y' },
      topics: [{ name: 'orders', partitions: 3 }, { name: 'audit' }],
    });
  });

  test('wait takes IPv6 addresses in brackets', () => {
    expect(parse('wait', '--bootstrap', '[::1]:9092')).toEqual({
      kind: 'wait',
      host: '::1',
      isDefault: false,
      port: 9092,
      timeoutMs: 60_000,
    });
  });

  test('exits with 0 for help and version, and with 2 for a usage error', () => {
    expect(parse('--help')).toEqual({ kind: 'exit', code: 0 });
    expect(parse('--version')).toEqual({ kind: 'exit', code: 0 });
    expect(parse('--port', '70000')).toEqual({ kind: 'exit', code: 2 });
    expect(parse('--override', 'nonsense')).toEqual({ kind: 'exit', code: 2 });
    expect(parse('--no-such-option')).toEqual({ kind: 'exit', code: 2 });
    expect(parse('wait', '--bootstrap', 'no-port')).toEqual({ kind: 'exit', code: 2 });
  });
});

describe('a startup topic', () => {
  test('has a name, and may have partitions, replicas and configs', () => {
    expect(() => parseTopicSpec('t:1:retention.ms=5')).toThrow('Write "t:1::retention.ms=5".');
    expect(() => parseTopicSpec('t:retention.ms=5')).toThrow('Write "t:::retention.ms=5".');
    expect(parseTopicSpec('a:3:1:cleanup.policy=compact,delete,retention.ms=5')).toEqual({
      name: 'a',
      partitions: 3,
      replicationFactor: 1,
      configs: new Map([
        ['cleanup.policy', 'compact,delete'],
        ['retention.ms', '5'],
      ]),
    });
  });

  test('may have any config after a comma, even a misspelled one', () => {
    for (const name of [...Object.keys(topicConfigs), 'Retention_ms']) {
      expect(parseTopicSpec(`a:1:1:first=1,${name}=2`).configs.get(name), name).toBe('2');
    }
  });

  test.each([':3', 'a:0', 'a:x', 'a:1:-1', 'a:1:1:novalue'])('%s is refused with an explanation', (text) => {
    expect(() => parseTopicSpec(text)).toThrow(/"/);
  });

  test('format takes the arguments of kafka-storage.sh format', () => {
    expect(parse('format', '-t', 'id', '-c', 'server.properties', '--standalone')).toEqual({
      kind: 'format',
      propertiesFile: 'server.properties',
      clusterId: 'id',
      standalone: true,
      initialControllers: null,
      noInitialControllers: false,
      releaseVersion: null,
      features: [],
      ignoreFormatted: false,
      scram: [],
    });
    const long = ['format', '--cluster-id', 'id', '--config', 'server.properties'];
    expect(
      parse(...long, '--initial-controllers', '1@h:2:x', '--release-version', '4.2', '-f', 'a=1', '-f', 'b=2', '-g'),
    ).toMatchObject({
      initialControllers: '1@h:2:x',
      noInitialControllers: false,
      releaseVersion: '4.2',
      features: ['a=1', 'b=2'],
      ignoreFormatted: true,
      scram: [],
    });
    expect(parse(...long, '-N')).toMatchObject({ initialControllers: null, noInitialControllers: true });
  });

  test.each([
    [['-s', '-N']],
    [['-s', '-I', '1@h:2:x']],
    [['-I', '1@h:2:x', '-N']],
    [['-N', '-I', '1@h:2:x']],
    [['--no-such-option']],
  ])('format %o is refused with 1, as kafka-storage.sh refuses it', (options) => {
    const refused = { kind: 'exit', code: 1 };
    expect(parse('format', '-t', 'id', '-c', 'server.properties', ...options)).toEqual(refused);
    expect(parse('format', '-t', 'id')).toEqual(refused);
  });
});
