/** The kinds of worlds that seeds are spread over. */
import type { GroupProtocol } from './group-members.ts';
import { SHARE_SETTINGS } from './share-members.ts';
import { DATA_PATH } from './simulated-cluster.ts';

export interface Shape {
  readonly name: string;
  /** Brokers beside the three that are controllers, too. */
  readonly furtherBrokers: number;
  /** Of every node. */
  readonly settings: string;
  /** Power may be lost anywhere and at any time, for every record is synced before it is acknowledged. */
  readonly isSynced: boolean;
  /** What members of a group speak that come and go; null: nobody does. */
  readonly group: GroupProtocol | null;
  /** Two share groups consume the topic too. */
  readonly hasShareGroups: boolean;
  /** kraft.version is raised, and controllers are taken out of the quorum and in again. */
  readonly votersChange: boolean;
  /** Disks are full and fail. */
  readonly disksFail: boolean;
  /** Nodes come back with an empty disk, or with one of their directories empty or gone. */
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

export function shapeOf(seed: number): Shape {
  const shape = SHAPES[seed % SHAPES.length]!;
  if (seed % SHARE_SEED_INTERVAL !== 0) return shape;
  const name = `${shape.name}, with share groups`;
  return { ...shape, name, settings: `${shape.settings}${SHARE_SETTINGS}`, hasShareGroups: true };
}
