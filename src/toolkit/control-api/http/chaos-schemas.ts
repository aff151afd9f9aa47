/** The responses about chaos, delivery and advice, for the OpenAPI description. */
import * as v from 'valibot';
import { allKinds } from '../chaos/lanes.ts';

export function chaosSchemas(faultRule: v.GenericSchema) {
  const text = v.string();
  const whole = v.pipe(v.number(), v.integer());
  const kind = v.picklist(allKinds());
  const ChaosFault = v.object({
    number: whole,
    time: whole,
    kind,
    description: text,
    rule: v.nullable(faultRule),
    call: text,
  });
  const ChaosReport = v.object({
    id: text,
    state: v.picklist(['running', 'stopped']),
    seed: whole,
    clientId: v.nullable(text),
    group: v.nullable(text),
    topic: v.nullable(text),
    kinds: v.array(kind),
    intensity: v.picklist(['gentle', 'normal', 'harsh']),
    startTime: whole,
    faultCount: whole,
    faults: v.array(ChaosFault),
  });
  const CrashMoment = v.object({ number: whole, description: text, clientId: text, group: v.nullable(text) });
  return {
    ChaosFault,
    ChaosReport,
    ChaosStatus: v.object({ run: v.nullable(ChaosReport), availableKinds: v.array(kind) }),
    CrashMoment,
    CrashWait: v.object({ moment: v.nullable(CrashMoment), running: v.boolean() }),
    DeliveryReport: v.object({
      inputs: whole,
      excluded: whole,
      outputs: whole,
      repeated: whole,
      reordered: whole,
      unmatched: whole,
      notes: v.array(text),
    }),
    Advice: v.object({
      kind: text,
      clientId: text,
      topic: v.nullable(text),
      group: v.nullable(text),
      evidence: text,
      risk: text,
      setting: text,
      remedy: text,
    }),
  };
}
