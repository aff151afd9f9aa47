/** Decides whether the container replaces a ZooKeeper image, and translates the variables of Confluent's, Bitnami's and Docker's. */
import { readFileSync } from 'node:fs';
import { hostname, networkInterfaces } from 'node:os';
import { systemTimer } from '../../src/base/system.ts';
import { runningStandIns } from '../../src/cli/zookeeper/running-stand-ins.ts';
import type * as Cli from '../../src/main.ts';
import { acceptsConnections } from '../../src/net/text-sockets.ts';
import { brokerSign } from './broker-sign.ts';
import { log } from './output.ts';
import type { Launch, Role } from './role.ts';

const COMMAND = 'zookeeper-server-start';
const SERVER_VARIABLE =
  /^(ZOOKEEPER_((SECURE_)?CLIENT_PORT|SERVER_ID|SERVERS|TICK_TIME)|ZOO_\w+|ALLOW_ANONYMOUS_LOGIN)$/;
/** Compose names a container `<project>-<service>-<number>`. */
const SERVER_NAME = /^([^.]*[-_])?(zookeeper|zoo|zk)([-_]?\d+)*(\.|$)/;
const LOOKUP_TIMEOUT_MS = 500;

export const zooKeeperRole: Role = { isTaken, start, probe };

async function isTaken(launch: Launch | null): Promise<boolean> {
  if (launch?.args.length) return launch.args[0] === COMMAND;
  const variable = Object.keys(process.env).find((name) => SERVER_VARIABLE.test(name));
  const reason = brokerSign();
  if (launch === null) return reason === null && (await runningStandIns()).length > 0;
  if (reason === null) return variable !== undefined || (await ownNames()).some((name) => SERVER_NAME.test(name));
  if (variable !== undefined)
    log('warn', `${variable} is set, but this container is a broker and not ZooKeeper's stand-in, because ${reason}`);
  return false;
}

/** Several ZooKeeper images need no variables. Only the engine's own name server is asked, which responds at once. */
async function ownNames(): Promise<string[]> {
  const own = Object.values(networkInterfaces()).flatMap((entries = []) => entries.filter(({ internal }) => !internal));
  try {
    if (!/127\.0\.0\.11|dns\.podman/.test(readFileSync('/etc/resolv.conf', 'utf8'))) return [hostname()];
    const { Resolver } = process.getBuiltinModule('node:dns/promises');
    return [hostname(), ...(await new Resolver({ timeout: LOOKUP_TIMEOUT_MS, tries: 1 }).reverse(own[0]!.address))];
  } catch {
    return [hostname()];
  }
}

/** A start by the command reads its file, as ZooKeeper does. The variables apply only without a command. */
function start(cli: typeof Cli): Promise<void> {
  const settings = process.argv.length > 2 ? {} : settingsInVariables();
  const overrides = Object.entries({ ...settings, clientPortAddress: '0.0.0.0' });
  if (process.argv.length === 2) process.argv.push(COMMAND);
  process.argv.push(...overrides.flatMap(([name, text]) => (text ? ['--override', `${name}=${text}`] : [])));
  return cli.runCommandLine();
}

function settingsInVariables(): Record<string, string | undefined> {
  // In Compose's list syntax, quotes become part of a value.
  const read = (...names: string[]): string | undefined =>
    names.map((name) => process.env[name]?.trim().replace(/^(["'])(.*)\1$/, '$2')).find(Boolean);
  const isOn = (name: string): boolean => /^(yes|true|1)$/i.test(read(name) ?? '');
  const hasIds = read('ZOO_SERVERS')?.includes('=') === true;
  const servers = (
    read('ZOO_SERVERS')?.split(hasIds ? /\s+/ : /[,;\s]+/) ??
    read('ZOOKEEPER_SERVERS')?.split(/[,;]/) ??
    []
  )
    .filter(Boolean)
    .map((entry, index) => {
      // Bitnami's form is host:2888:3888::id.
      const [, id, address, laterId] = /^(?:server\.(\d+)=)?(.*?)(?:::(\d+))?$/.exec(entry.trim())!;
      return [`server.${id ?? laterId ?? index + 1}`, address];
    });
  return {
    clientPort: read('ZOOKEEPER_CLIENT_PORT', 'ZOO_PORT_NUMBER', 'ZOO_PORT'),
    secureClientPort: read('ZOOKEEPER_SECURE_CLIENT_PORT') ?? (isOn('ZOO_TLS_CLIENT_ENABLE') ? '3181' : undefined),
    'enforce.auth.enabled': String(isOn('ZOO_ENABLE_AUTH')),
    myid: read('ZOOKEEPER_SERVER_ID', 'ZOO_SERVER_ID', 'ZOO_MY_ID'),
    ...Object.fromEntries(servers),
  };
}

async function probe(): Promise<void> {
  const [standIn] = await runningStandIns();
  if (standIn && (await acceptsConnections(standIn.address, systemTimer))) return;
  throw new Error("ZooKeeper's stand-in does not listen");
}
