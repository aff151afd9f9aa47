/**
 * Writes the tables of docs/configuration.md from those of `src/config`: `npm run docs`, in the
 * repository's root. A test keeps the page equal to the code.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { type ConfigKey, type ConfigTable, findKey } from '../src/config/config-key.ts';
import { groupConfigs as groupCoordinatorConfigs } from '../src/config/definitions/broker/group-configs.ts';
import { logConfigs } from '../src/config/definitions/broker/log-configs.ts';
import { nodeConfigs } from '../src/config/definitions/broker/node-configs.ts';
import { quorumConfigs } from '../src/config/definitions/broker/quorum-configs.ts';
import { remoteLogConfigs } from '../src/config/definitions/broker/remote-log-configs.ts';
import { replicationConfigs } from '../src/config/definitions/broker/replication-configs.ts';
import { securityConfigs } from '../src/config/definitions/broker/security-configs.ts';
import { shareConfigs } from '../src/config/definitions/broker/share-configs.ts';
import { streamsConfigs } from '../src/config/definitions/broker/streams-configs.ts';
import { transactionConfigs } from '../src/config/definitions/broker/transaction-configs.ts';
import { brokerConfigs } from '../src/config/definitions/broker-configs.ts';
import { clientMetricsConfigs } from '../src/config/definitions/client-metrics-configs.ts';
import { groupConfigs } from '../src/config/definitions/group-configs.ts';
import { ottlaConfigs } from '../src/config/definitions/ottla-configs.ts';
import { topicConfigSynonyms, topicConfigs } from '../src/config/definitions/topic-configs.ts';
import { developerSettings } from '../src/config/sources/developer-profile.ts';

const PAGE = 'docs/configuration.md';
/** The text above this marker is written by hand. */
const MARKER = '<!-- The rest of this page is generated from src/config by `npm run docs`. -->';

/** These settings request a feature that Ottla lacks, so enabling one is a configuration error. */
const PREVENTS_STARTUP = new Set(['client.quota.callback.class', 'remote.log.storage.system.enable']);
/** These settings have Kafka's dynamic update mode, but `dynamic-broker-config.ts` rejects any change to them. */
const FIXED_AT_RUN_TIME = new Set(['listeners', 'listener.security.protocol.map']);

/** The broker count for the single-broker profile. */
const lone = 1;

export function renderConfiguration(): string {
  return [
    readFileSync(PAGE, 'utf8').split(MARKER)[0] + MARKER,
    '## The developer profile',
    "The developer profile uses Kafka's defaults, except for these settings. `localhost` means both loopback addresses.",
    developerTable(),
    '## Local clusters',
    'With `--brokers 3`, the developer profile also changes these settings:',
    clusterTable(),
    section('Node, listeners, requests', nodeConfigs),
    section('Logs', logConfigs),
    section('Replication', replicationConfigs),
    section('Metadata quorum', quorumConfigs),
    section('Groups', groupCoordinatorConfigs),
    section('Share groups', shareConfigs),
    section('Streams groups', streamsConfigs),
    section('Transactions', transactionConfigs),
    section('Security', securityConfigs),
    section('Tiered storage', remoteLogConfigs),
    section('Topics', topicConfigs, (name) => topicConfigSynonyms[name as keyof typeof topicConfigs]?.[0]?.name),
    section('Per-group settings', groupConfigs),
    section('Client metrics subscriptions', clientMetricsConfigs),
    section('Ottla-specific settings', ottlaConfigs),
  ]
    .join('\n\n')
    .concat('\n');
}

function developerTable(): string {
  const rows = [...developerSettings(lone)].map(([name, text]) =>
    row([code(name), code(text), valueCell(findKey(brokerConfigs, name)!)]),
  );
  return [row(['setting', 'Ottla', "Kafka's default"]), row(['---', '---', '---']), ...rows].join('\n');
}

function clusterTable(): string {
  const rows = [...developerSettings(3)]
    .filter(([name, text]) => developerSettings(lone).get(name) !== text)
    .map(([name, text]) => row([code(name), code(text), valueCell(findKey(brokerConfigs, name)!)]));
  return [row(['setting', 'Ottla', "Kafka's default"]), row(['---', '---', '---']), ...rows].join('\n');
}

/** `brokerName` gives the broker setting that is the default, for tables whose rows have one. */
function section(title: string, table: ConfigTable, brokerName?: (name: string) => string | undefined): string {
  const head = [
    'setting',
    'type',
    'default',
    'valid',
    brokerName === undefined ? 'update' : 'default from',
    'effect',
    'description',
  ];
  const rows = Object.entries(table)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, key]) => {
      const from = brokerName?.(name);
      return row([
        code(name),
        key.type.toLowerCase(),
        valueCell(key),
        key.valid === null ? '' : code(key.valid),
        brokerName === undefined ? updateCell(name, key) : from === undefined ? '' : code(from),
        PREVENTS_STARTUP.has(name) ? 'prevents startup' : key.acts ? '✓' : '',
        [key.internal ? '(internal)' : '', key.documentation ?? ''].filter((text) => text !== '').join(' '),
      ]);
    });
  return [`## ${title}`, '', row(head), row(head.map(() => '---')), ...rows].join('\n');
}

function updateCell(name: string, key: ConfigKey): string {
  return key.updateMode === 'read-only' || FIXED_AT_RUN_TIME.has(name) ? '' : key.updateMode;
}

function valueCell(key: ConfigKey): string {
  if (key.required) return 'required';
  return key.defaultText === null || key.defaultText === '' ? '' : code(key.defaultText);
}

function code(text: string): string {
  return `\`${text}\``;
}

function row(cells: readonly string[]): string {
  return `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
}

const started = process.argv[1];
if (started !== undefined && import.meta.url === pathToFileURL(started).href) {
  writeFileSync(PAGE, renderConfiguration());
}
