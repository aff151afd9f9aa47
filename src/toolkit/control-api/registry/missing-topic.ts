/** The registry before its first write, when its topic does not exist. */
import { newRegistryTopic } from '../../../apis/admin/topic-service.ts';
import { quoted } from '../../../base/phrases.ts';
import { NodeUnavailableError } from '../../../wire/node-client.ts';
import { createTopicsRequest, createTopicsResponse } from '../../../wire/schema/create-topics.ts';
import { assertSuccess, isRetriable } from '../../client/request-errors.ts';
import { REGISTRY_ERRORS } from '../../client/schemas/error-codes.ts';
import type { RegistryRequest, RegistryResponse } from '../../client/schemas/registry-transport.ts';
import { TestkitError } from '../../public/errors.ts';
import { handleRequest } from '../../schema-registry/handle-request.ts';
import { NotReadyError } from '../../schema-registry/host/leader-log.ts';
import { RegistryError, responseOfError } from '../../schema-registry/registry-error.ts';
import { RegistryState } from '../../schema-registry/registry-state.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import { writeRefusal } from './broker-survey.ts';

const CONTROLLER_TIMEOUT_MS = 5000;

/** Returns the response of an empty registry. For a change, it creates the topic and throws a NotReadyError. */
export async function serveWithoutTopic(node: TestkitNode, request: RegistryRequest): Promise<RegistryResponse> {
  const { timeBudget, config } = node;
  const { topic, compatibility } = config.registry;
  if (timeBudget.isSpent()) await timeBudget.nextIteration();
  const state = new RegistryState({ compatibility });
  const { records, response } = handleRequest(state, request, { writeRefusal: null });
  if (records.length === 0) return response;
  const refusal = await writeRefusal(node);
  if (refusal !== null) return handleRequest(state, request, { writeRefusal: refusal }).response;
  try {
    await node.service(TopicCreation).create();
  } catch (error) {
    if (error instanceof NodeUnavailableError) throw new NotReadyError(error.message);
    if (!(error instanceof TestkitError)) throw error;
    if (isRetriable(error)) throw new NotReadyError(error.message);
    if (error.code !== 'OTTLA_ALREADY_EXISTS')
      return responseOfError(new RegistryError(REGISTRY_ERRORS.storeFailure, error.message));
  }
  throw new NotReadyError(`Topic ${quoted(topic)} is being created.`);
}

/** Concurrent first writes share one request to the controller. */
class TopicCreation {
  readonly #node: TestkitNode;
  #pending: Promise<void> | null = null;

  constructor(node: TestkitNode) {
    this.#node = node;
  }

  create(): Promise<void> {
    this.#pending ??= this.#create().finally(() => {
      this.#pending = null;
    });
    return this.#pending;
  }

  close(): void {}

  async #create(): Promise<void> {
    const { cluster, config, image } = this.#node;
    const name = config.registry.topic;
    if (image().topicsByName.has(name)) return;
    const topic = newRegistryTopic(name, image().brokers.size);
    const [sender] = cluster.brokersFor('owner').bootstrap();
    const { body } = await sender!.send(
      { request: createTopicsRequest, response: createTopicsResponse },
      { body: { topics: [topic], timeoutMs: CONTROLLER_TIMEOUT_MS } },
    );
    assertSuccess(`create topic ${quoted(name)} for the schema registry`, body.topics[0]!);
  }
}
