// What the programs do on a new broker. A naive form stops at the first error that its library reports, and a careful one retries.

/** `join` ends when the group member has its partition. `idempotent` and `transaction` each write one record. */
type Step = 'create' | 'describe' | 'write' | 'join' | 'idempotent' | 'transaction';

export interface Form {
  readonly steps: readonly Step[];
  readonly retries: number;
}

export interface Scenario {
  readonly name: string;
  readonly naive: Form;
  readonly careful: Form;
  /** The topic exists beforehand, so only the broker's first run of the scenario can meet a race. */
  readonly hasTopic?: boolean;
  /** This library does not have the feature. */
  readonly without?: string;
}

export const FORMS = ['naive', 'careful'] as const;

function forms(steps: Step[], carefulSteps = steps): Pick<Scenario, 'naive' | 'careful'> {
  return { naive: { steps, retries: 0 }, careful: { steps: carefulSteps, retries: 120 } };
}

/** In this order, no scenario allocates the producer IDs or loads the coordinator that a later one is about. */
export const SCENARIOS: readonly Scenario[] = [
  { name: 'first idempotent write', ...forms(['idempotent']), hasTopic: true, without: 'kafka-go' },
  { name: 'first transaction', ...forms(['transaction']), hasTopic: true, without: 'kafka-go' },
  // Retrying does not help a member that gets an empty assignment and no error.
  { name: 'consume an auto-created topic', ...forms(['join'], ['create', 'describe', 'join']) },
  { name: 'write to an auto-created topic', ...forms(['write']) },
  { name: 'create and write', ...forms(['create', 'write']) },
  { name: 'create and describe', ...forms(['create', 'describe']) },
];
