// The input of programs/StreamsProgram.java, and the output that it must produce.

import { expect } from 'vitest';
import type { StreamsApplication } from './streams-application.ts';

export const CUSTOMERS = Array.from({ length: 8 }, (_, at) => `c${at}`);
const OUTPUTS = ['named', 'paid', 'per-minute', 'totals'];
const ORDERS_PER_ROUND = 200;

export class Shop {
  readonly #application: StreamsApplication;
  readonly #startMs = Date.now() - 3_600_000;
  readonly #orders: { customer: string; id: string; amount: number; timestamp: number }[] = [];

  constructor(application: StreamsApplication) {
    this.#application = application;
  }

  async open(): Promise<void> {
    await this.#application.prepare(['customers', 'orders', 'payments'], OUTPUTS);
    await this.#application.write(
      'customers',
      CUSTOMERS.map((key, at) => ({ key, value: `name-${at}`, timestamp: this.#startMs })),
    );
  }

  async writeRound(): Promise<void> {
    for (let chunk = 0; chunk < ORDERS_PER_ROUND; chunk += 20) {
      const added = Array.from({ length: 20 }, (_, index) => {
        const at = this.#orders.length + index;
        // Orders are half a second apart, so a round spans about two windows.
        const timestamp = this.#startMs + at * 500;
        return { customer: CUSTOMERS[(at * 5) % CUSTOMERS.length]!, id: `o${at}`, amount: at % 13, timestamp };
      });
      this.#orders.push(...added);
      await this.#application.write(
        'orders',
        added.map((o) => ({ key: o.customer, value: `${o.id}:${o.amount}`, timestamp: o.timestamp })),
      );
      await this.#application.write(
        'payments',
        added.map((o) => ({ key: o.id, value: `p${o.amount}`, timestamp: o.timestamp + 100 })),
      );
    }
  }

  /** Waits until the application is in the middle of the latest round. */
  untilBusy(): Promise<void> {
    return this.#application.until('totals', this.#orders.length - ORDERS_PER_ROUND + 60);
  }

  async untilProcessed(): Promise<void> {
    for (const topic of OUTPUTS) await this.#application.until(topic, this.#orders.length);
  }

  expectExactResults(): void {
    const named = new Map<string, string[]>();
    const totals = new Map<string, string[]>();
    const perMinute = new Map<string, string[]>();
    const paid = new Map<string, string[]>();
    const add = (map: Map<string, string[]>, key: string, value: string): void => {
      map.set(key, [...(map.get(key) ?? []), value]);
    };
    const addSum = (map: Map<string, string[]>, key: string, amount: number): void => {
      const [counted = 0, sum = 0] = (map.get(key)?.at(-1) ?? '0:0').split(':').map(Number);
      add(map, key, `${counted + 1}:${sum + amount}`);
    };
    for (const { customer, id, amount, timestamp } of this.#orders) {
      const withName = `${id}:${amount}:name-${customer.slice(1)}`;
      add(named, customer, withName);
      add(paid, id, `${withName}:p${amount}`);
      addSum(totals, customer, amount);
      addSum(perMinute, `${customer}@${timestamp - (timestamp % 60_000)}`, amount);
    }
    const sorted = (map: Map<string, string[]>): [string, string[]][] => [...map].sort(([a], [b]) => (a < b ? -1 : 1));
    expect(sorted(this.#application.byKey('named', String))).toEqual(sorted(named));
    expect(sorted(this.#application.byKey('totals', String))).toEqual(sorted(totals));
    expect(sorted(this.#application.byKey('per-minute', String))).toEqual(sorted(perMinute));
    expect(sorted(this.#application.byKey('paid', String))).toEqual(sorted(paid));
  }
}
