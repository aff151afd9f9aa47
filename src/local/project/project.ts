/** Loads ottla.yaml and the files that it names as options of `Broker.start`. */

import { dirname } from 'node:path';
import { errorMessage } from '../../base/error-text.ts';
import { OttlaError } from '../../base/ottla-error.ts';
import { runToCompletion } from '../../base/steps.ts';
import { topicConfigs } from '../../config/definitions/topic-configs.ts';
import { readFailure } from '../../config/sources/read-failure.ts';
import { parseTopicSpec } from '../../config/sources/topic-spec.ts';
import { readLimited } from '../../io/limited-read.ts';
import { missingPart } from '../../io/missing-path.ts';
import { newRecordsInSteps } from '../../toolkit/client/records/record-json.ts';
import { mappingIn } from '../../toolkit/client/schemas/topic-mapping.ts';
import { ParsedRecords } from '../../toolkit/control-api/seeds/seed.ts';
import type { NewSchema } from '../../toolkit/public/schemas.ts';
import type { AclRule } from '../../toolkit/public/security.ts';
import { readAclFile } from '../acl-file.ts';
import { aclsOption } from '../acls-option.ts';
import type { BrokerOptions, BrokerTopic } from '../broker-options.ts';
import { invalidOption } from '../checked-options.ts';
import { readSchemaExport } from '../schema-export-file.ts';
import { readSchemaFile } from '../schema-file.ts';
import { schemaPaths, withSchemaDir } from '../schemas-option.ts';
import { readSeeds } from '../seed-files.ts';
import { readSnapshotFile } from '../snapshot-file.ts';
import { checkStartOptions, securityOf, seedsOf, settingsOf } from '../start-options.ts';
import { PROJECT_SHAPE } from './fields.ts';
import { unknownName, YamlFile } from './yaml-file.ts';

const FILE_BYTES_MAX = 1024 * 1024;

type Options = Omit<BrokerOptions, 'from'> & { readonly brokers?: number };
type FileTopic = Omit<BrokerTopic, 'records'> & { seed?: string; records?: string[] };
type Content = Omit<Options, 'topics' | 'schemas' | 'acls'> & {
  topics?: (string | FileTopic)[];
  schemas?: Record<string, string | NewSchema>;
  acls?: string | (string | AclRule)[];
  from?: string;
  env?: Record<string, string>;
};

export class Project {
  readonly path: string;
  readonly options: Options;
  /** The path of a snapshot. */
  readonly from: string | undefined;
  /** The templates of the variables that `ottla run` sets. */
  readonly env: Readonly<Record<string, string>>;
  readonly #file: YamlFile;

  /** Throws a StartError that names the line. */
  constructor(path: string) {
    this.path = path;
    this.#file = new YamlFile(path, readBytes(path));
    const { topics = [], schemas = {}, acls, from, env = {}, ...plain } = this.#file.read(PROJECT_SHAPE) as Content;
    const checked = {};
    for (const [name, value] of Object.entries(plain)) {
      this.#at(name, () => checkStartOptions(Object.assign(checked, { [name]: value })));
    }
    for (const name of Object.keys(plain.config ?? {}))
      this.#at(`config/${name}`, () => settingsOf({ config: { [name]: '' } }));
    this.#at('users', () => securityOf({ users: plain.users ?? [] }));
    this.from = from && this.#at('from', () => readSnapshotFile(existing(from)) && from);
    this.env = env;
    const names = new Set<string>();
    const inFolder = this.#at('schemaDir', () => withSchemaDir(plain.schemaDir, []));
    const { schemaExport } = plain;
    const exported = schemaExport ? this.#at('schemaExport', () => readSchemaExport(schemaExport)).latest : [];
    const subjects = [...Object.keys(schemas), ...[...inFolder, ...exported].map(({ subject }) => subject)];
    this.options = {
      ...plain,
      schemas: Object.fromEntries(
        Object.entries(schemas).map(([subject, schema]) => [
          subject,
          typeof schema === 'string' ? this.#at(`schemas/${subject}`, () => schemaAt(existing(schema))) : schema,
        ]),
      ),
      topics: topics.map((given, index) => {
        const key = `topics/${index}`;
        const topic = this.#at(key, () => (typeof given === 'string' ? shortTopic(given) : given));
        if (names.has(topic.name)) this.#fail(key, `The topic '${topic.name}' is listed twice. Keep one of them.`);
        names.add(topic.name);
        return this.#seeded(key, topic, subjects);
      }),
      ...(acls && {
        acls: [acls]
          .flat()
          .flatMap((rule, index) =>
            this.#at(`acls/${index}`, () =>
              typeof rule === 'string'
                ? readAclFile(existing(rule), 'add')
                : aclsOption({ acl: true, acls: [rule] }, new Map()),
            ),
          ),
      }),
    };
  }

  /** Adds the line to an error of the start, if it names something that the file sets. */
  locate(error: unknown): unknown {
    if (!(error instanceof OttlaError)) return error;
    const words = error.message.match(/[\w.-]*\w/g) ?? [];
    const named = (prefix: string): string[] => words.map((word) => prefix + word);
    const index = this.options.topics!.findIndex(
      ({ name }) => error.message.includes(`topic ${name} cannot`) || error.message.includes(`"${name}"`),
    );
    const topic = `topics/${index}`;
    const keys = [
      ...named(`${topic}/configs/`),
      topic,
      ...named('config/'),
      ...named('schemas/'),
      ...named('env/'),
      /^'(\w+)'/.exec(error.message)?.[1],
    ];
    const key = keys.find((each) => each !== undefined && this.#file.lines.has(each));
    if (key === undefined) return error;
    const setting = key.split('/configs/')[1];
    const isUnknown =
      setting !== undefined && !Object.hasOwn(topicConfigs, setting) && /is not a topic config/.test(error.message);
    const message = isUnknown ? unknownName('topic setting', setting, Object.keys(topicConfigs)) : error.message;
    error.message = `${this.path}, line ${this.#file.lines.get(key)}: ${message}`;
    return error;
  }

  #seeded(key: string, { seed, records, ...given }: FileTopic, subjects: readonly string[]): BrokerTopic {
    const { name } = given;
    if (seed && records) this.#fail(key, "A topic takes 'seed' or 'records'. Keep one of them.");
    const topic: BrokerTopic = {
      ...((seed || records) && subjects.includes(`${name}-key`) && { keySchema: `${name}-key` }),
      ...((seed || records) && subjects.includes(`${name}-value`) && { valueSchema: `${name}-value` }),
      ...mappingIn(new Map(Object.entries(given.configs ?? {}))),
      ...given,
    };
    return this.#at(`${key}/${seed ? 'seed' : 'records'}`, () => {
      if (seed) {
        const encoded = [topic.keySchema ? `${name}-key` : '', topic.valueSchema ? `${name}-value` : ''];
        const read = readSeeds([{ topic: name, path: existing(seed) }], encoded)[0]!;
        Object.assign(topic, { records: new ParsedRecords(read.records, read.files) });
      } else if (records) {
        const steps = newRecordsInSteps(Buffer.from(`[${records}]`), `topic "${name}"`, undefined, topic);
        Object.assign(topic, { records: new ParsedRecords(runToCompletion(steps)) });
      }
      seedsOf({ topics: [topic] });
      return topic;
    });
  }

  #at<T>(key: string, read: () => T): T {
    try {
      return read();
    } catch (error) {
      return this.#fail(key, errorMessage(error));
    }
  }

  #fail(key: string, message: string): never {
    return this.#file.fail(this.#file.lines.get(key) ?? this.#file.lines.get(dirname(key)) ?? 1, message);
  }
}

function shortTopic(text: string): FileTopic {
  const { name, partitions, replicationFactor, configs } = parseTopicSpec(text);
  return { name, partitions, replicas: replicationFactor, configs: Object.fromEntries(configs) };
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
