/**
 * Loads ottla.yaml and the files that it names as options of `Broker.start`.
 *
 *     parse and check the file → read the inputs that no option replaces → parse the seeds → locate an error of the start
 *
 * The seeds come late, because their bytes depend on schemas that another source may give. For the same reason, the
 * constructor must not refuse an option that only lacks another, such as `acl` without `users`.
 */

import { dirname } from 'node:path';
import { blamedKeys } from '../../base/blame.ts';
import { errorMessage } from '../../base/error-text.ts';
import { OttlaError } from '../../base/ottla-error.ts';
import { printable } from '../../base/printable.ts';
import { allTopicConfigs, topicConfigs } from '../../config/definitions/topic-configs.ts';
import { readFailure } from '../../config/sources/read-failure.ts';
import { parseTopicSpec } from '../../config/sources/topic-spec.ts';
import { isRemovedTopicConfig, isSettableTopicConfig } from '../../config/stored-topic-configs.ts';
import { readLimited } from '../../io/limited-read.ts';
import { missingPart } from '../../io/missing-path.ts';
import { WantedTopicError } from '../../node/public-errors.ts';
import { RecordSource } from '../../toolkit/control-api/seeds/seed.ts';
import type { NewSchema } from '../../toolkit/public/schemas.ts';
import type { AclRule } from '../../toolkit/public/security.ts';
import { readAclFile } from '../acl-file.ts';
import { aclsOption } from '../acls-option.ts';
import type { BrokerOptions, BrokerTopic } from '../broker-options.ts';
import { invalidOption } from '../checked-options.ts';
import { securityOf } from '../local-security.ts';
import { readSchemaExport } from '../schema-export-file.ts';
import { readSchemaFile } from '../schema-file.ts';
import { schemaPaths } from '../schemas-option.ts';
import { seedSources } from '../seed-files.ts';
import { loadSnapshotFile } from '../snapshot-file.ts';
import { type GivenOptions, type GivenTopic, givenTopic, textOf } from '../start/given-options.ts';
import { checkSource, refuseUnknownSettings } from '../start-options.ts';
import { PROJECT_SHAPE } from './fields.ts';
import { unknownName, YamlFile } from './yaml-file.ts';

const FILE_BYTES_MAX = 1024 * 1024;

type FileTopic = Omit<BrokerTopic, 'records'> & { seed?: string; expandAny?: boolean; records?: string[] };
type Content = Omit<BrokerOptions, 'topics' | 'schemas' | 'acls' | 'from'> & {
  topics?: (string | FileTopic)[];
  schemas?: Record<string, string | NewSchema>;
  acls?: string | (string | AclRule)[];
  from?: string;
  env?: Record<string, string>;
};

export interface ProjectInputs {
  /** The dynamic configs that the snapshot sets. */
  readonly snapshotSettings: readonly (readonly [string, string])[];
  /** The files and folders that were read, each after the key of the line that names it. */
  readonly inputs: readonly (readonly [string, string])[];
}

export class Project {
  readonly path: string;
  readonly options: GivenOptions;
  /** The templates of the variables that `ottla run` sets. */
  readonly env: Readonly<Record<string, string>>;
  /** The file's values, without its comments and layout. */
  readonly content: Content;
  readonly #file: YamlFile;

  /** Throws a StartError that names the line. */
  constructor(path: string) {
    this.path = path;
    this.#file = new YamlFile(path, readBytes(path));
    this.content = this.#file.read(PROJECT_SHAPE) as Content;
    const { topics = [], schemas = {}, acls, from, env = {}, ...plain } = this.content;

    // The options are added one by one, so that a contradiction gets the line of the later one.
    const checked = {};
    for (const [name, value] of Object.entries(plain)) {
      this.#at(name, () => checkSource(Object.assign(checked, { [name]: value })));
    }
    for (const name of Object.keys(plain.config ?? {})) this.#at(`config/${name}`, () => refuseUnknownSettings([name]));
    this.#at('users', () => securityOf({ users: plain.users ?? [] }));

    this.env = env;
    const names = new Set<string>();
    this.options = {
      ...plain,
      ...(from && { from }),
      schemas: Object.fromEntries(
        Object.entries(schemas).map(([subject, schema]) => [
          subject,
          typeof schema === 'string' ? this.#at(`schemas/${subject}`, () => schemaAt(existing(schema))) : schema,
        ]),
      ),
      topics: topics.map((given, index) => {
        const key = `topics/${index}`;
        const topic = this.#at(key, () => (typeof given === 'string' ? givenTopic(parseTopicSpec(given)) : given));
        if (names.has(topic.name)) this.fail(key, `The topic '${topic.name}' is listed twice. Keep one of them.`);
        names.add(topic.name);
        return this.#seeded(key, topic);
      }),
      ...(acls && {
        acls: [acls]
          .flat()
          .flatMap((rule, index) =>
            this.#at(`acls/${index}`, () =>
              typeof rule === 'string' ? readAclFile(existing(rule), 'add') : aclsOption({ acls: [rule] }),
            ),
          ),
      }),
    };
  }

  /** Reads the snapshot and the schema export that a start takes from this file, so that an error has its line. */
  readInputs({ from, schemaExport }: GivenOptions): ProjectInputs {
    const snapshot = typeof from === 'string' ? this.#at('from', () => loadSnapshotFile(existing(from))) : null;
    if (schemaExport) this.#at('schemaExport', () => readSchemaExport(schemaExport));
    return {
      snapshotSettings: snapshot?.stored.configs.flatMap(({ configs }) => Object.entries(configs)) ?? [],
      inputs: [...this.#file.paths].filter(([key]) => key !== 'dataDir'),
    };
  }

  /** Adds the line to an error of the start, if it blames something that the file sets, and escapes the file's text in it. */
  locate(error: unknown): unknown {
    if (error instanceof OttlaError) {
      const ofTopic = [error, error.cause].find((each) => each instanceof WantedTopicError);
      error.message = ofTopic ? this.#topicMessage(ofTopic) : this.#placeOf(blamedKeys(error)) + error.message;
    }
    // Node.js prints the stack and the causes of an uncaught error.
    for (let each = error; each instanceof Error; each = each.cause) {
      for (const field of ['message', 'stack'] as const)
        Reflect.set(each, field, each[field]?.split('\n').map(printable).join('\n'));
    }
    return error;
  }

  /** Returns one printable line that starts with the place of `key`. */
  describe(key: string, message: string): string {
    const { lines } = this.#file;
    return printable(`${this.path}, line ${lines.get(key) ?? lines.get(dirname(key)) ?? 1}: ${message}`);
  }

  fail(key: string, message: string): never {
    throw invalidOption(this.describe(key, message));
  }

  /** The controller's response has no field for the refused setting, so the file's settings are checked again. */
  #topicMessage({ topic, error, message }: WantedTopicError): string {
    const configs = error === 'INVALID_CONFIG' ? this.options.topics!.find(({ name }) => name === topic)?.configs : {};
    const refused = [...textOf(configs)].filter((each) => !isSettableTopicConfig(null, ...each)).map(([name]) => name);
    const unknown = refused.find((name) => !Object.hasOwn(allTopicConfigs, name) && !isRemovedTopicConfig(name));
    const setting = unknown ?? (refused.length === 1 ? refused[0] : '');
    const place = this.#placeOf([`topics/${topic}/configs/${setting}`, `topics/${topic}`]);
    return place + (unknown ? unknownName('topic setting', unknown, Object.keys(topicConfigs)) : message);
  }

  /** Returns an empty string if the file has none of the keys. They name a topic, which the file lists by position. */
  #placeOf(keys: readonly string[]): string {
    const indexOf = (topic: string): string => String(this.options.topics!.findIndex(({ name }) => name === topic));
    const key = keys
      .map((each) => each.replace(/(?<=^topics\/).*?(?=\/configs\/|$)/s, indexOf))
      .find((each) => this.#file.lines.has(each));
    return key === undefined ? '' : this.describe(key, '');
  }

  #seeded(key: string, { seed, records, expandAny: _, ...topic }: FileTopic): GivenTopic {
    if (seed && records) this.fail(key, "A topic takes 'seed' or 'records'. Keep one of them.");
    if (!seed && !records) return topic;
    const source = (): RecordSource =>
      seed
        ? seedSources([{ topic: topic.name, path: existing(seed) }]).get(topic.name)!
        : RecordSource.ofJson(Buffer.from(`[${records}]`), `topic "${topic.name}"`);
    const place = `${key}/${seed ? 'seed' : 'records'}`;
    const located = new RecordSource((encoding) => this.#at(place, () => source().read(encoding)));
    return { ...topic, records: located, isSeedInFile: true };
  }

  #at<T>(key: string, read: () => T): T {
    try {
      return read();
    } catch (error) {
      return this.fail(key, errorMessage(error));
    }
  }
}

function existing(path: string): string {
  const missing = missingPart(path);
  if (missing === null) return path;
  throw invalidOption(unknownName(`file in ${missing.folder} named`, missing.name, missing.names));
}

function readBytes(path: string): Buffer {
  try {
    return readLimited(path, FILE_BYTES_MAX);
  } catch (error) {
    throw invalidOption(`Cannot read the project file ${path}. ${readFailure(error, 'This user')}`);
  }
}

function schemaAt(path: string): NewSchema {
  const schema = readSchemaFile(path);
  schemaPaths.set(schema, { path });
  return schema;
}
