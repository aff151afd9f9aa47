// Random changes from a seed. The registry must agree with a simple model, with its own replay, and after compaction.
import { expect, it } from 'vitest';
import { restoreRequest } from '../../../../src/toolkit/schema-registry/restore-subjects.ts';
import { SeededRandom } from '../../../fuzz/seeded-random.ts';
import { avro, TestRegistry } from './test-registry.ts';

const SUBJECTS = ['a', 'b', 'c', ':.x:a', ':.x:b'];
const SCHEMAS = [[], ['x='], ['x'], ['y='], ['x=', 'y='], ['x', 'y'], ['z=']].map((fields) => avro('R', ...fields));
const firstSeed = Number(process.env['OTTLA_FUZZ_SEED'] ?? 1);

/** Maps a subject to its versions. */
type Model = Map<string, { version: number; id: number; deleted: boolean }[]>;

it.each([0, 1, 2])('agrees with the model in run %i', (run) => {
  const random = new SeededRandom(firstSeed * 100 + run);
  let registry = new TestRegistry();
  let model: Model = new Map();
  const save = () => ({
    // A request passes between processes as JSON.
    request: JSON.parse(JSON.stringify(restoreRequest(registry.state))),
    model: structuredClone(model),
    contents: registry.contents(),
  });
  let saved = save();
  const schemaOfId = new Map<string, string>();
  const succeeds = (line: string, body?: object) => registry.send(line, body).response.status === 200;

  for (let step = 0; step < 400; step++) {
    const subject = random.pick(SUBJECTS);
    const versions = model.get(subject) ?? [];
    const choice = random.nextInt(20);
    if (choice < 9) {
      const { response } = registry.send(`POST /subjects/${subject}/versions`, {
        schema: random.pick(SCHEMAS),
        references: random.oneIn(6) ? [{ name: 'I', subject: ':.:int', version: 1 }] : [],
        metadata: random.oneIn(6) ? { properties: { n: random.nextInt(2) } } : null,
      });
      if (response.status !== 200) continue;
      const { id, version, schema, references, metadata } = JSON.parse(response.body);
      const idKey = `${subject.startsWith(':')} ${id}`;
      const identity = JSON.stringify([schema, references, metadata]);
      expect(schemaOfId.get(idKey) ?? identity).toBe(identity);
      schemaOfId.set(idKey, identity);
      if (versions.some((old) => old.id === id && !old.deleted)) continue;
      expect(version).toBe((versions.at(-1)?.version ?? 0) + 1);
      model.set(subject, [...versions.filter((old) => old.id !== id), { version, id, deleted: false }]);
    } else if (choice < 15) {
      const one = random.oneIn(2) ? 1 + random.nextInt(4) : null;
      const permanent = random.oneIn(2);
      const chosen = versions.filter(({ version }) => (one ?? version) === version);
      const isAllowed = chosen.length > 0 && chosen.every(({ deleted }) => deleted) === permanent;
      const isWritable = registry.ok(`GET /mode/${subject}?defaultToGlobal=true`).mode === 'READWRITE';
      const isDone = succeeds(
        `DELETE /subjects/${subject}${one === null ? '' : `/versions/${one}`}?permanent=${permanent}`,
      );
      expect(isDone).toBe(isAllowed && isWritable);
      if (isDone && permanent)
        model.set(
          subject,
          versions.filter((entry) => !chosen.includes(entry)),
        );
      else if (isDone) for (const entry of chosen) entry.deleted = true;
    } else if (choice === 15) {
      const path = random.pick(['/config', '/config/:.x:', `/config/${subject}`]);
      succeeds(`${random.pick(['PUT', 'PUT', 'DELETE'])} ${path}`, { compatibility: random.pick(['NONE', 'FULL']) });
    } else if (choice === 16) {
      succeeds(`${random.pick(['PUT', 'DELETE', 'DELETE'])} /mode/${subject}`, { mode: 'READONLY' });
      succeeds('POST /subjects/int/versions', { schema: avro('I') });
    } else if (choice === 17 && random.oneIn(2)) {
      saved = save();
    } else if (choice === 17) {
      registry.handle(saved.request);
      model = structuredClone(saved.model);
      expect(registry.contents()).toEqual(saved.contents);
      expect(registry.handle(saved.request).records).toEqual([]);
    } else {
      const restarted = choice === 18 ? new TestRegistry(registry.log) : registry.compacted();
      expect(restarted.contents()).toEqual(registry.contents());
      expect(restarted.state.highestIds).toEqual(registry.state.highestIds);
      registry = restarted;
    }
    for (const name of SUBJECTS) expect(registry.state.versionsOf(name)).toMatchObject(model.get(name) ?? []);
  }
  expect(schemaOfId.size).toBeGreaterThan(10);
});
