import { ClientQuotas } from '../../apis/pipeline/client-quotas.ts';
import type { Clock } from '../../base/clock.ts';
import type { EventSink } from '../../base/event-log.ts';
import type { BrokerSettings } from '../../config/broker-settings.ts';

const MS_PER_SECOND = 1000;

/** Creates the client quotas with the configured sampling windows. */
export function newClientQuotas(settings: BrokerSettings, clock: Clock, events?: EventSink): ClientQuotas {
  return new ClientQuotas({
    clock,
    events,
    window: {
      sampleCount: settings.number('quota.window.num'),
      sampleMs: settings.number('quota.window.size.seconds') * MS_PER_SECOND,
    },
    controllerWindow: {
      sampleCount: settings.number('controller.quota.window.num'),
      sampleMs: settings.number('controller.quota.window.size.seconds') * MS_PER_SECOND,
    },
  });
}
