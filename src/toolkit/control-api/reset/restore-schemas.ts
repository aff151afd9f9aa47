/**
 * The step of a reset that restores the subjects. Clients and other registries cache the registry's topic, so it is never
 * emptied: its leader appends the difference to the snapshot's copy of it.
 */
import { runTimeSliced, type Steps } from '../../../base/steps.ts';
import * as batch from '../../../wire/records/record-batch.ts';
import { RecordError } from '../../../wire/records/record-error.ts';
import { recordsOf } from '../../../wire/records/record-stream.ts';
import { RegistryRefusal } from '../../client/schemas/registry-api.ts';
import { TestkitError } from '../../public/errors.ts';
import { importingRecords } from '../../schema-registry/import-subjects.ts';
import { NoMd5Error } from '../../schema-registry/registry-error.ts';
import { RegistryState } from '../../schema-registry/registry-state.ts';
import { type RestoreRequest, restoreRequest } from '../../schema-registry/restore-subjects.ts';
import { versionKey } from '../../schema-registry/store/record-keys.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import type { StartupContent } from '../seeds/startup-schemas.ts';
import type { Session } from '../session.ts';
import { batchPositions, type StoredSnapshot } from './stored-snapshot.ts';

/** `startup` has the schemas that were loaded after the snapshot's topic was filled. */
export async function restoreSchemas(
  { cluster: { home }, registry }: Session,
  snapshot: StoredSnapshot,
  startup: StartupContent = {},
): Promise<void> {
  let request: RestoreRequest;
  try {
    request = await runTimeSliced(requestOf(home, snapshot, startup), home.timeBudget);
  } catch (cause) {
    if (!(cause instanceof NoMd5Error)) throw cause;
    throw new TestkitError('OTTLA_REQUEST_FAILED', `Could not restore the schemas. ${cause.message}`, { cause });
  }
  const response = await registry(request);
  if (response.status !== 200) throw new RegistryRefusal('restore the schemas', response);
}

function* requestOf(
  home: TestkitNode,
  snapshot: StoredSnapshot,
  { schemaExport, schemaEntries = [] }: StartupContent,
): Steps<RestoreRequest> {
  const { topic, compatibility } = home.config.registry;
  const state = new RegistryState({ compatibility });
  const batches = snapshot.topics.find(({ name }) => name === topic)?.partitions[0]?.batches ?? Buffer.alloc(0);
  try {
    for (const position of batchPositions(batches)) {
      const stored = batches.subarray(position, position + batch.sizeInBytes(batches, position));
      for (const record of recordsOf(stored, { startOffset: 0 })) {
        if (record !== undefined) state.replay(record);
        yield;
      }
    }
  } catch (cause) {
    if (!(cause instanceof RecordError)) throw cause;
    const message = `Could not restore the schemas, because the snapshot has a record that cannot be read: ${cause.message}`;
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', message, { cause });
  }
  for (const record of schemaExport ? importingRecords(state, schemaExport.saved) : []) {
    state.replay({ ...record, offset: -1 });
    yield;
  }
  // An entry of the REST API has the fields of a stored version.
  for (const entry of schemaEntries) {
    state.replay({ key: Buffer.from(versionKey(JSON.parse(entry))), value: Buffer.from(entry), offset: -1 });
  }
  return restoreRequest(state);
}
