/** The entry module for a broker without shortcuts, whose clients lose the races that they can lose on Apache Kafka. */
import type { Authorizer } from '../../security/authorization/permissions.ts';
import type { ConnectionLibraries } from '../evidence/connection-libraries.ts';
import type { RaceNotes } from '../evidence/race-notes.ts';
import { type Api, type ApiTable, apiTableOf } from '../pipeline/dispatch.ts';
import { firstRequestRules } from './first-requests.ts';
import { newGrantRules } from './new-grants.ts';
import { newLeaderRules } from './new-leaders.ts';
import { newTopicRules } from './new-topics.ts';
import { announceChanges, type RacePeers, racePeerApi } from './race-peers.ts';
import { RaceRecorder } from './race-recorder.ts';
import { type RaceServices, ruleOf } from './race-rule.ts';
import { RaceTable } from './race-table.ts';

export interface ListenerApis {
  readonly table: ApiTable;
  readonly unlisted: (apiKey: number) => Api | undefined;
}

export interface RacingOptions extends RacePeers, Omit<RaceServices, 'races' | 'recorder' | 'announce'> {
  readonly authorizer: Authorizer;
  readonly notes: RaceNotes;
  readonly libraries: ConnectionLibraries;
}

export function racingApis({ table, unlisted }: ListenerApis, options: RacingOptions): ListenerApis {
  const races = new RaceTable(options.clock);
  const recorder = new RaceRecorder(options.notes, options.libraries);
  const services = { ...options, races, recorder, announce: () => announceChanges(races, options) };
  const rules = [
    ...(options.sparesFirstRequests ? [] : firstRequestRules(services)),
    ...newTopicRules(services),
    ...newLeaderRules(services),
    ...(options.hasInstantVisibility ? [] : newGrantRules(services, options.authorizer)),
  ];
  const apis = [...table.values()].map((api) => {
    const racing = rules.reduce((wrapped, rule) => rule(wrapped), api);
    return racing === api ? api : announcing(racing, services);
  });
  const peerApi = racePeerApi(races);
  return { table: apiTableOf(apis), unlisted: (apiKey) => (apiKey === peerApi.apiKey ? peerApi : unlisted(apiKey)) };
}

/** The other brokers learn what a request has changed before its client does. */
function announcing(api: Api, { announce }: RaceServices): Api {
  return ruleOf(api.request, api.handler.response, async (request, context, handler) => {
    try {
      return await handler.handle(request, context);
    } finally {
      await announce();
    }
  })(api);
}
