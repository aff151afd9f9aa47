/**
 * The tasks of a streams group. A task is one partition of one subtopology. A member runs a task as the active task,
 * which processes records, or keeps a copy of the task's state as a standby or warm-up task.
 */

export type TaskRole = 'active' | 'standby' | 'warmup';

export const TASK_ROLES: readonly TaskRole[] = ['active', 'standby', 'warmup'];

/** The subtopology id and the partition, joined as Kafka Streams prints them: `0_3`. */
export type TaskId = `${string}_${number}`;

/** The tasks of one member. A member has a task in at most one role. */
export type Tasks = ReadonlyMap<TaskId, TaskRole>;

export const NO_TASKS: Tasks = new Map();

/** The tasks of one subtopology, as requests, responses and records list them. */
export interface SubtopologyTasks {
  readonly subtopologyId: string;
  readonly partitions: readonly number[];
}

export interface TaskLists<Entry = SubtopologyTasks> {
  readonly activeTasks: readonly Entry[];
  readonly standbyTasks: readonly Entry[];
  readonly warmupTasks: readonly Entry[];
}

export function taskId(subtopologyId: string, partition: number): TaskId {
  return `${subtopologyId}_${partition}`;
}

/** Yields every task of the lists. A client may report one task in several roles. */
export function* listedTasks(lists: TaskLists): Generator<[TaskId, TaskRole]> {
  for (const role of TASK_ROLES) {
    for (const { subtopologyId, partitions } of lists[`${role}Tasks`]) {
      for (const partition of partitions) yield [taskId(subtopologyId, partition), role];
    }
  }
}

/** If a task is listed in several roles, the first role in `TASK_ROLES` applies. */
export function tasksFromLists(lists: TaskLists): Tasks {
  const tasks = new Map<TaskId, TaskRole>();
  for (const [task, role] of listedTasks(lists)) tasks.getOrInsert(task, role);
  return tasks;
}

/** Returns the tasks by role, sorted by subtopology id and partition. */
export function taskLists(tasks: Tasks): Record<keyof TaskLists, { subtopologyId: string; partitions: number[] }[]> {
  return {
    activeTasks: listOf(tasks, 'active'),
    standbyTasks: listOf(tasks, 'standby'),
    warmupTasks: listOf(tasks, 'warmup'),
  };
}

function listOf(tasks: Tasks, role: TaskRole): { subtopologyId: string; partitions: number[] }[] {
  const bySubtopology = tasksBySubtopology(tasks, role);
  return [...bySubtopology.keys()].sort().map((subtopologyId) => ({
    subtopologyId,
    partitions: [...bySubtopology.get(subtopologyId)!].sort((a, b) => a - b),
  }));
}

/** Returns the partitions of the tasks that have this role, by subtopology id. */
export function tasksBySubtopology(tasks: Tasks, wanted: TaskRole): Map<string, Set<number>> {
  const bySubtopology = new Map<string, Set<number>>();
  for (const [task, role] of tasks) {
    if (role !== wanted) continue;
    const separator = task.lastIndexOf('_');
    const subtopologyId = task.slice(0, separator);
    const partitions = bySubtopology.get(subtopologyId) ?? new Set();
    bySubtopology.set(subtopologyId, partitions.add(Number(task.slice(separator + 1))));
  }
  return bySubtopology;
}

export function sameEntries<K, V>(a: ReadonlyMap<K, V>, b: ReadonlyMap<K, V>): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  for (const [key, value] of a) if (b.get(key) !== value) return false;
  return true;
}
