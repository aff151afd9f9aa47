/** Recognizes the responses with which an authorizer denies a request that one node sends to another. */
import { errorCode } from '../wire/errors.ts';

/** The fields of the responses that report a denial per partition: Fetch, ListOffsets and WriteTxnMarkers. */
interface Part {
  readonly errorCode?: number;
  readonly responses?: readonly Part[];
  readonly markers?: readonly Part[];
  readonly topics?: readonly Part[];
  readonly partitions?: readonly Part[];
}

const CLUSTER_DENIED = errorCode('CLUSTER_AUTHORIZATION_FAILED');
/** The error that a follower receives for each partition if it lacks the ClusterAction permission. */
const TOPIC_DENIED = errorCode('TOPIC_AUTHORIZATION_FAILED');

/** Only the first item of a response is examined, because a node is denied either all items of a request or none. */
export function isDenial(response: object): boolean {
  const { errorCode: code, responses, markers, topics, partitions }: Part = response;
  if (code === CLUSTER_DENIED || code === TOPIC_DENIED) return true;
  const first = (responses ?? markers ?? topics ?? partitions)?.[0];
  return typeof first === 'object' && isDenial(first);
}
