// Tests elections, replication and failover in mixed quorums of Apache Kafka 4.4.0 and Ottla, and the unmodified kafka-metadata-quorum.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { systemClock, systemRandom } from '../../../src/base/system.ts';
import { formatNode } from '../../../src/cli/format-command.ts';
import { loadNodeConfig } from '../../../src/config/node-config.ts';
import { NodeFileSystem } from '../../../src/io/node-file-system.ts';
import { readQuorumChange } from '../../../src/raft/control-records.ts';
import { decodeMetadataRecord } from '../../../src/wire/record-framing.ts';
import { attributes, isControl } from '../../../src/wire/records/record-batch.ts';
import { batches, readRecords } from '../../../src/wire/records/records.ts';
import { type ControllerProcess, ControllerQuorum } from '../../support/clusters/controllers.ts';
import { run, temporaryFolder } from '../../support/processes.ts';
import { javaArguments, prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { ToolHost, type ToolName } from './tool-host.ts';

const toolchain = await prepareJava();

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('quorums with Apache Kafka 4.4.0', toolchain), () => {
  let quorum: ControllerQuorum | null = null;
  let tools: ToolHost;

  beforeAll(() => {
    tools = new ToolHost(toolsOf(toolchain));
  });

  afterEach(async () => {
    await quorum?.remove();
    quorum = null;
  });

  afterAll(() => tools.stop());

  async function metadataQuorum(controller: ControllerProcess, args: readonly string[]) {
    await controller.tellsWhoIsActive();
    const options = ['--bootstrap-controller', controller.address, ...args];
    return tools.run('kafka-metadata-quorum', options);
  }

  /** Returns the first batch in the log that sets kraft.version and the voters, and the batch after it. */
  function quorumRecordsOf({ dataPath }: ControllerProcess): unknown[] {
    const bytes = readFileSync(`${dataPath}/__cluster_metadata-0/00000000000000000000.log`);
    const shown = [...batches(bytes)].map(({ position, sizeInBytes }): unknown => {
      const batch = bytes.subarray(position, position + sizeInBytes);
      const records = readRecords(batch);
      if (!isControl(attributes(batch, 0))) return decodeMetadataRecord(records[0]!.value!).type;
      const { kraftVersion, voters } = readQuorumChange(records);
      return kraftVersion === undefined ? 'leader' : { kraftVersion, voters: voters!.voters };
    });
    const raised = shown.findIndex((entry) => typeof entry === 'object');
    return shown.slice(raised, raised + 2);
  }

  // The static configuration has no directory ids, so the voters report their own.
  test.each([
    ['Ottla', ['ottla', 'apache']],
    ['Apache', ['apache', 'ottla']],
  ] as const)(
    'upgrading kraft.version writes the static voters to the log, with %s as the leader',
    async (_, kinds) => {
      quorum = await ControllerQuorum.startConfigured(kinds, toolsOf(toolchain));
      const [leader, follower] = quorum.controllers;
      await quorum.until(({ leaderId, endOffsets }) => leaderId === 1 && (endOffsets.get(2) ?? 0) > 0);
      const upgrade = async () => {
        const args = ['--bootstrap-controller', leader!.address, 'upgrade', '--feature', 'kraft.version=1'];
        const { stdout, stderr } = await tools.run('kafka-features', args);
        return stdout + stderr;
      };
      const remove = async () => {
        const { stdout, stderr } = await metadataQuorum(leader!, ['remove-controller', ...identity(follower!)]);
        return stdout + stderr;
      };
      const refusal = kinds[0] === 'ottla' ? 'The voters are static' : "Cluster doesn't support removing voter";
      await expect.poll(remove, { timeout: 120_000 }).toContain(refusal);
      // The tool fails with "not all of the voters support it" until the follower has reported its versions.
      await expect.poll(upgrade, { timeout: 120_000 }).toContain('kraft.version was upgraded to 1.');
      const voter = ({ nodeId, port, dataPath }: ControllerProcess) => ({
        voterId: nodeId,
        directoryId: directoryIdIn(dataPath),
        endpoints: [{ name: 'CONTROLLER', host: '127.0.0.1', port }],
        kraftVersions: { min: 0, max: 1 },
      });
      expect(quorumRecordsOf(leader!)).toEqual([
        { kraftVersion: 1, voters: [voter(leader!), voter(follower!)] },
        'NoOpRecord',
      ]);
      const newcomer = await quorum.join('ottla');
      await quorum.until((seen) => seen.observerIds.includes(3) && seen.endOffsets.get(3) === seen.highWatermark);
      const added = await metadataQuorum(leader!, ['--command-config', newcomer.propertiesPath, 'add-controller']);
      expect(added.stdout).toContain('Added controller 3 with directory id');
      await quorum.until(({ voterIds, leaderId }) => leaderId === 1 && voterIds.length === 3);
    },
  );

  test('one Apache and two Ottla controllers elect, replicate and fail over', async () => {
    quorum = await ControllerQuorum.start(['apache', 'ottla', 'ottla'], toolsOf(toolchain));
    const [apache, ...ottlas] = quorum.controllers;
    const all = quorum.agrees.bind(quorum);
    const { leader: first } = await quorum.until(all);
    const [voter, laggard] = ottlas[0] === first ? ottlas : ottlas.toReversed();

    // Apache Kafka must lead, because it has records that the only other running voter lacks.
    await laggard!.stop('SIGKILL');
    const { leader, quorum: state } = await quorum.until();
    const endOffset = state.endOffsets.get(leader.nodeId)!;
    await quorum.until(({ highWatermark }) => highWatermark > endOffset);
    await voter!.stop('SIGKILL');
    await laggard!.start();
    await quorum.until(({ leaderId, endOffsets, highWatermark }) => {
      return leaderId === apache!.nodeId && highWatermark > endOffset && endOffsets.get(laggard!.nodeId)! > endOffset;
    });
    await voter!.start();
    const { quorum: led } = await quorum.until(all);

    // Ottla must lead, because only Ottla voters are left.
    await apache!.stop('SIGKILL');
    await quorum.until(({ leaderEpoch, highWatermark }) => {
      return leaderEpoch > led.leaderEpoch && highWatermark > led.highWatermark;
    });
    await apache!.start();
    await quorum.until(all);
  });

  test('an Apache controller fetches a snapshot from Ottla when the start of the log has been deleted', async () => {
    const snapshots = { 'metadata.log.max.record.bytes.between.snapshots': '1', 'metadata.max.retention.bytes': '100' };
    quorum = await ControllerQuorum.start(['ottla'], null, snapshots);
    await quorum.until(({ highWatermark }) => highWatermark > 10);
    const newcomer = await quorum.join('apache', toolsOf(toolchain));
    await quorum.until(({ endOffsets, highWatermark }) => endOffsets.get(2) === highWatermark);
    const files = readdirSync(`${newcomer.dataPath}/__cluster_metadata-0`).filter((name) =>
      name.endsWith('.checkpoint'),
    );
    const [checkpoint] = files.sort();
    expect(checkpoint).toMatch(/^0{15}\d{5}-\d{10}\.checkpoint$/);
    expect(checkpoint).not.toMatch(/^0+-/);
    const [ottla] = quorum.controllers;
    await ottla!.stop('SIGTERM');
    const folder = `${ottla!.dataPath}/__cluster_metadata-0`;
    const own = readdirSync(folder).filter((name) => name.endsWith('.checkpoint'));
    const snapshot = `${folder}/${own.sort().at(-1)}`;
    const offline = async (tool: ToolName, args: readonly string[]): Promise<string> => {
      const result = await tools.run(tool, args);
      // The shell reports on standard error that it skips control records, whichever implementation wrote them.
      expect(result.exitCode, result.stderr).toBe(0);
      expect(result.stderr).not.toContain('Exception');
      return result.stdout;
    };
    const decoder = ['--cluster-metadata-decoder', '--files', snapshot];
    expect(await offline('kafka-dump-log', decoder)).toMatch(
      /SnapshotHeader[\s\S]*KRaftVoters[\s\S]*FEATURE_LEVEL_RECORD[\s\S]*REGISTER_CONTROLLER_RECORD[\s\S]*SnapshotFooter/,
    );
    const shell = ['--snapshot', snapshot, 'find', '/image/cluster'];
    // The shell may run its command before it has loaded the snapshot, or never end. Each attempt therefore has its own
    // process and time limit, so that it cannot block the tool host.
    const command = javaArguments(toolsOf(toolchain), '256m', 'org.apache.kafka.shell.MetadataShell', shell);
    const found = async (): Promise<string> => {
      const { exitCode, stdout, stderr } = await run('java', command, { timeoutMs: 20_000 });
      expect(exitCode, stderr).toBe(0);
      expect(stderr).not.toContain('Exception');
      return stdout;
    };
    await expect.poll(found, { timeout: 120_000 }).toContain('/image/cluster/controllers/1');
  });

  test('format writes the records that the official tool writes', async () => {
    const folder = temporaryFolder('format');
    const config = `${folder.path}/controller.properties`;
    const arguments_ = {
      releaseVersion: '4.2',
      features: ['group.version=0', 'transaction.version=1'],
      scram: [
        'SCRAM-SHA-256=[name=alice,salt=N3E=,password=secret]',
        'SCRAM-SHA-512=[name=bob,iterations=8192,salt="N3E=",saltedpassword="YCE="]',
      ],
    };
    const settings = (dataPath: string): string => {
      const fixed = 'process.roles=controller\nnode.id=1\ncontroller.listener.names=CONTROLLER\n';
      const places = `listeners=CONTROLLER://localhost:9093\ncontroller.quorum.bootstrap.servers=localhost:9093\n`;
      return `${fixed}${places}log.dirs=${dataPath}\n`;
    };
    try {
      const [theirs, ours] = [`${folder.path}/theirs`, `${folder.path}/ours`];
      writeFileSync(config, settings(theirs));
      const clusterId = 'hloYyovRSj-Y0Z7LtQuJ3A';
      const { releaseVersion, features, scram } = arguments_;
      const formatted = await tools.run('kafka-storage', [
        ...['format', '-c', config, '-t', clusterId, '-s', '-r', releaseVersion],
        ...features.flatMap((feature) => ['-f', feature]),
        ...scram.flatMap((user) => ['-S', user]),
      ]);
      expect(formatted.exitCode, formatted.stdout + formatted.stderr).toBe(0);
      const command = { clusterId, standalone: true, initialControllers: null, noInitialControllers: false };
      formatNode(
        { ...command, ...arguments_, ignoreFormatted: false },
        {
          config: loadNodeConfig({ file: settings(ours) }),
          fileSystem: new NodeFileSystem(),
          random: systemRandom,
          nowMs: systemClock.nowMs(),
        },
      );
      const recordsIn = async (dataPath: string, files: readonly string[]): Promise<string> => {
        const directoryId = directoryIdIn(dataPath);
        const dumps = files.map(async (file) => {
          const { stdout, stderr } = await tools.run('kafka-dump-log', [
            ...['--cluster-metadata-decoder', '--files', `${dataPath}/${file}`],
          ]);
          expect(stderr).toBe('');
          return stdout.match(/(?<=^\| offset: \d+ ).*(payload:|KRaftVersion|KRaftVoters) .*$/gm) ?? [];
        });
        return (await Promise.all(dumps))
          .flat()
          .join('\n')
          .replaceAll(directoryId, '<directory>')
          .replaceAll(/CreateTime: \d+/g, 'CreateTime: <n>');
      };
      // Apache Kafka 4.4 puts the bootstrap records in the first snapshot. Ottla keeps the layout of 4.3, which 4.4 also reads.
      const snapshot = '__cluster_metadata-0/00000000000000000000-0000000000.checkpoint';
      const official = await recordsIn(theirs, [snapshot]);
      expect(official).toMatch(/KRaftVoters[\s\S]*FEATURE_LEVEL_RECORD[\s\S]*USER_SCRAM_CREDENTIAL_RECORD/);
      expect(await recordsIn(ours, [snapshot, 'bootstrap.checkpoint'])).toBe(official);
    } finally {
      folder.remove();
    }
  });

  test('an Ottla controller fetches a snapshot from Apache Kafka, and then replicates the log after it', async () => {
    const snapshots = { 'metadata.log.max.record.bytes.between.snapshots': '1', 'metadata.max.retention.bytes': '100' };
    quorum = await ControllerQuorum.start(['apache'], toolsOf(toolchain), snapshots);
    await quorum.until(({ highWatermark }) => highWatermark > 20);
    const newcomer = await quorum.join('ottla');
    const { quorum: state } = await quorum.until((seen) => seen.endOffsets.get(2) === seen.highWatermark);
    const names = readdirSync(`${newcomer.dataPath}/__cluster_metadata-0`);
    const [checkpoint] = names.filter((name) => name.endsWith('.checkpoint')).sort();
    expect(Number(checkpoint!.slice(0, 20))).toBeGreaterThan(0);
    expect(names).toContain(`${checkpoint!.slice(0, 20)}.log`);
    // The leader's later NoOp records are replicated too.
    await quorum.until((seen) => (seen.endOffsets.get(2) ?? 0) > state.highWatermark + 1);
    expect(newcomer.output()).toContain('replaced the metadata log with a snapshot from the quorum leader');
  });

  test('kafka-metadata-quorum describes, removes and adds controllers', async () => {
    // This prevents unplanned elections on a busy machine.
    const properties = { 'controller.quorum.fetch.timeout.ms': '15000' };
    quorum = await ControllerQuorum.start(['ottla', 'ottla', 'ottla'], null, properties);
    const first = await quorum.until(quorum.agrees.bind(quorum));
    const [someone] = quorum.controllers;
    const status = await metadataQuorum(someone!, ['describe', '--status']);
    expect(status.stderr).toBe('');
    expect(status.stdout).toMatch(new RegExp(`LeaderId: +${first.leader.nodeId}\\n`));
    expect(status.stdout).toMatch(/HighWatermark: +\d+/);
    expect(status.stdout).toMatch(
      /CurrentVoters: +\[\{"id": 1, "directoryId": "[^"]+", "endpoints": \["CONTROLLER:\/\//,
    );
    const replication = await metadataQuorum(someone!, ['describe', '--replication']);
    expect(replication.stdout).toMatch(/^NodeId\s+DirectoryId\s+LogEndOffset\s+Lag/);
    expect(replication.stdout.match(/Leader|Follower/g)?.sort()).toEqual(['Follower', 'Follower', 'Leader']);

    const newcomer = await quorum.join('ottla');
    await quorum.until((seen) => seen.observerIds.includes(4) && seen.endOffsets.get(4) === seen.highWatermark);
    const added = await metadataQuorum(someone!, ['--command-config', newcomer.propertiesPath, 'add-controller']);
    expect(added.stderr).toBe('');
    expect(added.stdout).toContain('Added controller 4 with directory id');
    const four = await quorum.until(({ voterIds }) => voterIds.length === 4);
    expect(four.quorum.voterIds).toEqual([1, 2, 3, 4]);
    const twice = await metadataQuorum(someone!, ['--command-config', newcomer.propertiesPath, 'add-controller']);
    expect(twice.stdout + twice.stderr).toContain('its id is in use');

    // Removes the leader itself. Another voter takes over once the change is committed.
    const { leader } = four;
    const removed = await metadataQuorum(someone!, ['remove-controller', ...identity(leader)]);
    expect(removed.stderr).toBe('');
    expect(removed.stdout).toMatch(new RegExp(`Removed +KRaft controller ${leader.nodeId} with directory id`));
    // A new leader changes no voters until it has committed a record in its own epoch.
    const three = await quorum.until(({ voterIds, leaderId, highWatermark }) => {
      return voterIds.length === 3 && leaderId !== leader.nodeId && highWatermark >= 0;
    });
    expect(three.quorum.voterIds).not.toContain(leader.nodeId);
    const again = await metadataQuorum(three.leader, ['remove-controller', ...identity(leader)]);
    expect(again.stdout + again.stderr).toContain('cannot be removed');
  });
});

function directoryIdIn(dataPath: string): string {
  return /^directory\.id=(.+)$/m.exec(readFileSync(`${dataPath}/meta.properties`, 'utf8'))![1]!.replaceAll('\\', '');
}

function identity({ nodeId, directoryId }: ControllerProcess): string[] {
  return ['--controller-id', String(nodeId), '--controller-directory-id', directoryId];
}
