import { expect, test } from 'vitest';
import { silentLogger } from '../../../src/base/logger.ts';
import { succeeded } from '../../../src/controller/control-record.ts';
import { METADATA_VERSION } from '../../../src/metadata/features.ts';
import { emptyImage, type MetadataImage } from '../../../src/metadata/metadata-image.ts';
import { newControllerImage } from '../../../src/metadata/registration-records.ts';
import { ControllerRegistrations } from '../../../src/quorum/controller-registration.ts';
import { VirtualTime } from '../../support/disks/logs.ts';

const registration = { controllerId: 3, incarnationId: 'hloYyovRSj-Y0Z7LtQuJ3A', listeners: [], supportedFeatures: {} };

function imageWith(incarnationId: string | null, metadataVersion = 15): MetadataImage {
  const image = { ...emptyImage, features: new Map([[METADATA_VERSION, metadataVersion]]) };
  if (incarnationId === null) return image;
  const record = { controllerId: 3, incarnationId, zkMigrationReady: false, endPoints: [], features: [] };
  return { ...image, controllers: new Map([[3, newControllerImage(record)]]) };
}

function start(answers: (() => Promise<typeof succeeded>)[], image = imageWith(null)) {
  const time = new VirtualTime();
  const state = { image, sent: 0, errors: [] as string[] };
  const registrations = new ControllerRegistrations({
    registration,
    image: () => state.image,
    send: () => answers[Math.min(state.sent++, answers.length - 1)]!(),
    timer: time,
    logger: { ...silentLogger, error: (message) => void state.errors.push(message) },
  });
  registrations.start();
  return { registrations, state, time };
}

const settled = () => new Promise((resolve) => setImmediate(resolve));

test('a controller retries its registration until the image contains it', async () => {
  const { state, time, registrations } = start([
    () => Promise.reject(new Error('nobody leads')),
    async () => succeeded,
  ]);
  await settled();
  expect(state.sent).toBe(1);
  time.advance(100);
  await settled();
  expect(state.sent).toBe(2);
  state.image = imageWith(registration.incarnationId);
  registrations.check();
  time.advance(1000);
  await settled();
  expect(state.sent).toBe(2);
  expect(time.scheduledCount).toBe(0);
});

test('a controller replaces its earlier incarnation, but reports a later one as a duplicate node id', async () => {
  const { state, time, registrations } = start([async () => succeeded]);
  state.image = imageWith('J8aAPcfLQt2bqs1JT_rMgQ');
  await settled();
  expect(state.sent).toBe(1);
  state.image = imageWith(registration.incarnationId);
  registrations.check();
  time.advance(100);
  state.image = imageWith('XAu5Std5QOyXTW_ObmDuyw');
  registrations.check();
  await settled();
  expect(state.errors.join()).toContain('another controller has registered with node.id 3');
  time.advance(1000);
  expect(state.sent).toBe(1);
});

test('a controller registers only once metadata.version is upgraded to 3.7', async () => {
  const { state, time, registrations } = start([async () => succeeded], imageWith(null, 14));
  await settled();
  time.advance(1000);
  expect(state.sent).toBe(0);
  state.image = imageWith(null);
  registrations.check();
  expect(state.sent).toBe(1);
});

test('a running controller that is unregistered registers again', async () => {
  const { state, registrations } = start([async () => succeeded], imageWith(registration.incarnationId));
  expect(state.sent).toBe(0);
  state.image = imageWith(null);
  registrations.check();
  expect(state).toMatchObject({ sent: 1, errors: [] });
});
