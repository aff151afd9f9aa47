// Generates the codecs of the records that every start writes, so that they come from the code cache.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** Files in src/wire/schema. A codec is found by its message's name, so no other schema may have one of these names. */
export const STARTUP_SCHEMAS = [
  'begin-transaction-record',
  'broker-registration-change-record',
  'config-record',
  'end-transaction-record',
  'feature-level-record',
  'k-raft-version-record',
  'leader-change-message',
  'no-op-record',
  'partition-record',
  'register-broker-record',
  'register-controller-record',
  'snapshot-footer-record',
  'snapshot-header-record',
  'topic-record',
  'voters-record',
];

/** Only an older metadata.version uses the earlier versions of these large records, so those are generated on first use. */
const LATEST_VERSION_ONLY = ['PartitionRecord', 'RegisterBrokerRecord'];

/**
 * @param {string} root
 * @returns {import('rolldown').Plugin}
 */
export function precompiledCodecs(root) {
  /** @param {string} name */
  const load = (name) => import(pathToFileURL(join(root, 'dist/src/wire', `${name}.js`)).href);
  const handler = async () => {
    const { codecLabel, codecSource } = await load('codec-source');
    const { parseVersions } = await load('versions');
    const modules = await Promise.all(STARTUP_SCHEMAS.map((name) => load(`schema/${name}`)));
    const cases = [];
    for (const schema of modules.flatMap(Object.values)) {
      const { min, max } = parseVersions(schema.versions);
      for (let version = LATEST_VERSION_ONLY.includes(schema.name) ? max : min; version <= max; version++) {
        for (const direction of ['decode', 'encode']) {
          const codec = [direction, schema, version];
          cases.push(`case '${codecLabel(...codec)}': return function (runtime, fields) {${codecSource(...codec)}};`);
        }
      }
    }
    return `export function precompiledCodec(label) { switch (label) { ${cases.join('\n')} } }`;
  };
  return { name: 'precompiled-codecs', load: { filter: { id: /precompiled-codecs\.js$/ }, handler } };
}
