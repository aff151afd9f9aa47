/** The cluster setups that seeds are spread over. */
import type { SeededRandom } from '../fuzz/seeded-random.ts';
import type { GroupProtocol } from './group-members.ts';
import { SHARE_SETTINGS } from './share-members.ts';
import { DATA_PATH } from './simulated-cluster.ts';

export interface Shape {
  readonly name: string;
  /** The number of broker-only nodes, in addition to the three combined ones. */
  readonly furtherBrokers: number;
  /** The properties that every node gets. */
  readonly settings: string;
  /** Every record is synced before it is acknowledged, so any node may lose power at any time. */
  readonly isSynced: boolean;
  /** The protocol of the group whose members join and leave, or null if there is no such group. */
  readonly group: GroupProtocol | null;
  /** Two share groups consume the topic too. */
  readonly hasShareGroups: boolean;
  /** kraft.version is upgraded, and voters are removed from the quorum and added again. */
  readonly votersChange: boolean;
  /** Disks fill up and fail. */
  readonly disksFail: boolean;
  /** Nodes restart with an empty disk, or with one of their directories empty or missing. */
  readonly disksAreReplaced: boolean;
  /** Records are deleted, and replicas move between the directories of a node. */
  readonly logsChange: boolean;
  /** `log.dirs` */
  readonly dataPaths: readonly string[];
}

const GROUP_SETTINGS = `
  group.initial.rebalance.delay.ms=500
  group.min.session.timeout.ms=1000
  group.consumer.min.session.timeout.ms=1000
  group.consumer.session.timeout.ms=3000
  group.consumer.min.heartbeat.interval.ms=100
  group.consumer.heartbeat.interval.ms=500`;
const SYNCED = 'log.flush.interval.messages=1';
const SMALL = 'log.segment.bytes=1048576\nmetadata.log.max.record.bytes.between.snapshots=4000';
const PLAIN: Omit<Shape, 'name'> = {
  ...{ furtherBrokers: 0, settings: '', isSynced: false, group: null, hasShareGroups: false },
  ...{ votersChange: false, disksFail: false, disksAreReplaced: false, logsChange: false, dataPaths: [DATA_PATH] },
};

const SHAPES: readonly Shape[] = [
  { ...PLAIN, name: 'three nodes' },
  { ...PLAIN, name: 'a further broker', furtherBrokers: 1 },
  { ...PLAIN, name: 'synced records', settings: SYNCED, isSynced: true },
  { ...PLAIN, name: 'small segments and snapshots', settings: SMALL },
  {
    ...{ ...PLAIN, name: 'three nodes, a classic group and failing disks', disksFail: true },
    ...{ settings: GROUP_SETTINGS, group: 'classic' },
  },
  {
    ...{ ...PLAIN, name: 'a further broker, a KIP-848 group and failing disks', furtherBrokers: 1 },
    ...{ disksFail: true, logsChange: true, dataPaths: [DATA_PATH, '/more'] },
    ...{ settings: GROUP_SETTINGS, group: 'consumer' },
  },
  {
    ...{ ...PLAIN, name: 'synced records, a KIP-848 group and other voters', isSynced: true },
    ...{ settings: `${SYNCED}${GROUP_SETTINGS}`, group: 'consumer', votersChange: true },
  },
  {
    ...{ ...PLAIN, name: 'small segments and snapshots, a classic group and other voters' },
    ...{ settings: `${SMALL}${GROUP_SETTINGS}`, group: 'classic', votersChange: true },
  },
  {
    ...{ ...PLAIN, name: 'a further broker and replaced disks', furtherBrokers: 1 },
    ...{ disksAreReplaced: true, logsChange: true, dataPaths: [DATA_PATH, '/more'] },
  },
  {
    ...{ ...PLAIN, name: 'small segments and snapshots, other voters and replaced disks', settings: SMALL },
    ...{ votersChange: true, disksAreReplaced: true },
  },
];

/** It has no common divisor with the number of shapes, so every shape is run both with and without share groups. */
export const SHARE_SEED_INTERVAL = 7;

/** Varies the settings that decide whether damage is detected, and which replicas an election waits for. Compaction would look like loss. */
export function withOutageSettings(shape: Shape, random: SeededRandom): Shape {
  const minIsr = random.pick([1, 2, 2]);
  const settings = `${shape.settings}
    min.insync.replicas=${minIsr}
    transaction.state.log.min.isr=${minIsr}
    replica.high.watermark.checkpoint.interval.ms=${random.pick([500, 5000])}
    log.cleaner.enable=false
    log.flush.offset.checkpoint.interval.ms=${random.pick([500, 60_000])}
    ${random.pick(['', 'log.roll.ms=2000', 'log.roll.ms=5000'])}`;
  return { ...shape, name: `${shape.name}, min.insync.replicas=${minIsr}`, settings };
}

/** It has no common divisor with the other intervals. The remainders below are those of seeds that CI runs. */
const SHORTCUT_SEED_INTERVAL = 11;
const NO_SHORTCUTS = 'ottla.shortcuts.enable=false';
const SHORTCUT_MODES = new Map([
  [5, { name: 'without shortcuts', settings: NO_SHORTCUTS }],
  [8, { name: 'with minimal shortcuts', settings: `${NO_SHORTCUTS}\nottla.instant.visibility.enable=true` }],
]);

function withShortcutMode(shape: Shape, seed: number): Shape {
  const mode = SHORTCUT_MODES.get(seed % SHORTCUT_SEED_INTERVAL);
  if (mode === undefined) return shape;
  return { ...shape, name: `${shape.name}, ${mode.name}`, settings: `${shape.settings}\n${mode.settings}` };
}

export function shapeOf(seed: number): Shape {
  const shape = withShortcutMode(SHAPES[seed % SHAPES.length]!, seed);
  if (seed % SHARE_SEED_INTERVAL !== 0) return shape;
  const name = `${shape.name}, with share groups`;
  return { ...shape, name, settings: `${shape.settings}${SHARE_SETTINGS}`, hasShareGroups: true };
}
