// Runs one scenario inside a network namespace, and prints what it observed as JSON.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect as connectTcp, createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { createServer as createTlsServer } from 'node:tls';
import vm from 'node:vm';

const links = JSON.parse(execFileSync('ip', ['-json', 'link'], { encoding: 'utf8' }));
assert.deepEqual(
  links.map((link) => link.ifname),
  ['lo'],
);

// A signature lasts 15 minutes, so the broker's clock is moved instead. If Date.now is replaced, Ottla takes its
// clock from a new context.
let aheadMs = 0;
const { now } = Date;
const { runInNewContext } = vm;
Date.now = () => now() + aheadMs;
vm.runInNewContext = (code, ...rest) => (code === 'Date.now' ? Date.now : runInNewContext(code, ...rest));
const { Broker, connect } = await import('../../../dist/bundle/index.js');

const { scenario, command, isOidc } = JSON.parse(process.argv[2]);
const isTls = command.at(-1) === 'tls';
const USER = { username: 'app', password: 's+/=' };
const LIFETIME_MS = 4000;

/** Starts the client, and returns a function that makes it send one record and returns its answer. */
function startClient(variables) {
  const env = { ...process.env, ...variables };
  const child = spawn(command[0], command.slice(1), { env, stdio: ['pipe', 'pipe', 'inherit'] });
  process.on('exit', () => child.kill('SIGKILL'));
  child.stdin.on('error', () => undefined);
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return async (topic = 'orders') => {
    child.stdin.write(`${topic}\n`);
    return (await lines.next()).value;
  };
}

function variablesFor(address, secret) {
  return {
    KAFKA_BROKERS: address,
    SCHEMA_REGISTRY_URL: `http://${address}`,
    OTTLA_OIDC_TOKEN_URL: `http://${address}/oauth/token`,
    CLIENT_ID: USER.username,
    CLIENT_SECRET: secret,
    AWS_ACCESS_KEY_ID: USER.username,
    AWS_SECRET_ACCESS_KEY: secret,
    AWS_SESSION_TOKEN: 'made-up+session/token==',
    ...(isTls && { SSL_CERT_FILE: 'ca.pem' }),
    AWS_REGION: 'eu-west-1',
    AWS_DEFAULT_REGION: 'eu-west-1',
  };
}

function tlsServer(onConnection) {
  const request = 'req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out ca.pem -subj /CN=relay';
  execFileSync('openssl', [...request.split(' '), '-addext', 'subjectAltName=IP:127.0.0.1'], { stdio: 'pipe' });
  return createTlsServer({ key: readFileSync('key.pem'), cert: readFileSync('ca.pem') }, onConnection);
}

/** Passes connections on to the broker, and what clients send through `change`. Returns its address. */
async function startRelay(broker, change, serve = createServer) {
  const server = serve((client) => {
    const upstream = connectTcp(Number(broker.bootstrapServers.split(':')[1]), '127.0.0.1');
    client.on('data', (bytes) => upstream.write(change(bytes.toString('latin1')), 'latin1'));
    client.on('error', () => undefined).on('close', () => upstream.destroy());
    upstream.on('error', () => client.destroy()).pipe(client);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${server.address().port}`;
}

/** Changes the first character of a signature in a JSON message, a JWT or an encoded URL. */
function altered(text) {
  return text
    .replace(/(?<=x-amz-signature(?:=|": ?")|Bearer [\w-]+\.[\w-]+\.)./i, (first) => (first === 'a' ? 'b' : 'a'))
    .replace(/(?<=Bearer )aHR0[\w-]+/, (url) =>
      Buffer.from(altered(Buffer.from(url, 'base64url').toString())).toString('base64url'),
    );
}

/** Tokens are issued now, and logins are checked a day later. */
function delayed(text) {
  if (text.includes('grant_type=')) aheadMs = 0;
  else if (/Bearer |x-amz-signature/.test(text)) aheadMs = 86_400_000;
  return text;
}

const denials = async (broker, waitMs) =>
  (await broker.events({ kind: 'login-denied', waitMs })).map(({ message }) => message);
const stored = async (broker) => (await broker.records('orders')).length;

async function renew(broker) {
  await broker.changeLogins(isOidc ? { tokenLifetimeMs: 2.5 * LIFETIME_MS } : { sessionLifetimeMs: LIFETIME_MS });
  if (isTls) writeFileSync('ca.pem', broker.caCertificate);
  let tokens = 0;
  const address = await startRelay(broker, (text) => {
    if (text.includes('grant_type=')) tokens++;
    return text;
  });
  const send = startClient(variablesFor(address, USER.password));
  const answers = [await send()];
  // The last records are sent after the first session or token has expired.
  const endMs = performance.now() + (isOidc ? 2.75 : 1.25) * LIFETIME_MS;
  while (performance.now() < endMs) {
    await sleep(100);
    answers.push(await send());
  }
  return { answers, tokens, stored: await stored(broker), denials: await denials(broker), ...(await broker.logins()) };
}

async function refuse(broker) {
  const address = await startRelay(
    broker,
    { altered, expired: delayed }[scenario] ?? String,
    isTls ? tlsServer : createServer,
  );
  const send = startClient(variablesFor(address, scenario === 'wrong' ? 'wrong' : USER.password));
  const answer = await send();
  return { answer, denials: await denials(broker, 10_000), stored: await stored(broker) };
}

/** The command of `ottla run`, whose variables are all that the client gets. */
async function underRun() {
  const cluster = await connect();
  await cluster.createTopic('orders', { partitions: 3, replicas: 3 });
  return { answer: await startClient({})(), stored: await stored(cluster) };
}

const start = () =>
  Broker.start({
    port: 0,
    ephemeral: true,
    // For a refusal, TLS ends at the relay, which has to read the login.
    tls: isTls && scenario === 'renew',
    users: [USER],
    [isOidc ? 'oidc' : 'awsIam']: true,
    topics: [{ name: 'orders' }],
  });
const observed = scenario === 'run' ? underRun() : start().then(scenario === 'renew' ? renew : refuse);
console.log(JSON.stringify(await observed));
process.exit(0);
