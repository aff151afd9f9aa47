// The three client libraries behind one interface. The Java and Python programs read one command per line, and respond with "done" or
// "failed …". Their consumers print "record CONSUMER VALUE", and report an error as if it were a record, so that the test fails on it.
import kafkajs, { type Consumer, type Producer, type Transaction } from 'kafkajs';
import { startProcess } from '../../support/processes.ts';

export interface Library {
  readonly name: string;
  /** Each consumer has a group of its own, and the same name as its client ID. */
  readonly consumers: readonly string[];
  /** `send` writes with the idempotent producer, and `add` with the transactional one. Both wait for the acknowledgement. */
  run(
    command: 'connect' | 'disconnect' | 'send' | 'begin' | 'add' | 'commit' | 'abort',
    argument?: string,
  ): Promise<void>;
  stop(): Promise<void>;
}

type OnRecord = (consumer: string, value: string) => void;

export function programLibrary(name: string, [program, ...args]: readonly string[], onRecord: OnRecord): Library {
  let respond = (_line: string): void => undefined;
  const running = startProcess(program!, args, {
    stdin: true,
    onStdoutLine(line) {
      const [kind, consumer, ...value] = line.split(' ');
      if (kind === 'record') onRecord(consumer!, value.join(' '));
      else if (kind === 'done' || kind === 'failed') respond(line);
    },
  });
  void running.exited.then(() => respond(`exited: ${running.output().slice(-2000)}`));
  return {
    name,
    consumers: [`${name}-classic`, `${name}-consumer`],
    run: (command, argument = '') =>
      new Promise((resolve, reject) => {
        respond = (line) => (line === 'done' ? resolve() : reject(new Error(`${name} ${command} ${line}`)));
        running.child.stdin!.write(`${command} ${argument}\n`);
      }),
    stop: () => running.stop('SIGKILL'),
  };
}

export function kafkajsLibrary(onRecord: OnRecord): Library {
  const name = 'kafkajs';
  let idempotent: Producer;
  let transactional: Producer;
  let transaction: Transaction;
  let consumer: Consumer;
  const record = (value: string) => ({ topic: 'events', messages: [{ key: value, value }] });
  const commands = {
    async connect(servers: string) {
      const retry = { initialRetryTime: 10, maxRetryTime: 200, retries: 1000 };
      const logLevel = kafkajs.logLevel.NOTHING;
      const kafka = new kafkajs.Kafka({
        clientId: name,
        brokers: servers.split(','),
        logLevel,
        retry,
        connectionTimeout: 30_000,
      });
      const options = {
        idempotent: true,
        maxInFlightRequests: 1,
        retry,
        createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
      };
      idempotent = kafka.producer(options);
      transactional = kafka.producer({ ...options, transactionalId: name, transactionTimeout: 600_000 });
      consumer = kafka.consumer({ groupId: name, maxWaitTimeInMs: 100 });
      consumer.on(consumer.events.CRASH, ({ payload }) => onRecord(name, String(payload.error)));
      await Promise.all([idempotent.connect(), transactional.connect(), consumer.connect()]);
      await consumer.subscribe({ topic: 'events', fromBeginning: false });
      await consumer.run({ eachMessage: async ({ message }) => onRecord(name, String(message.value)) });
    },
    disconnect: () => Promise.all([idempotent.disconnect(), transactional.disconnect(), consumer.disconnect()]),
    send: (value: string) => idempotent.send(record(value)),
    async begin() {
      transaction = await transactional.transaction();
    },
    add: (value: string) => transaction.send(record(value)),
    commit: () => transaction.commit(),
    abort: () => transaction.abort(),
  };
  return {
    name,
    consumers: [name],
    run: async (command, argument = '') => void (await commands[command](argument)),
    stop: async () => {},
  };
}
