// Copies orders to paid with NestJS. The argument is a form from variants.ts.
const { Controller, Inject, Module } = require('@nestjs/common');
const { NestFactory } = require('@nestjs/core');
const { ClientsModule, EventPattern, Transport } = require('@nestjs/microservices');
const { lastValueFrom } = require('rxjs');

const isSafe = process.argv[2] === 'safe';
const client = { brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') };
const options = { client, consumer: { groupId: 'billing' }, subscribe: { fromBeginning: isSafe } };

class Billing {
  /** @param {import('@nestjs/microservices').ClientKafka} kafka */
  constructor(kafka) {
    this.kafka = kafka;
  }

  /** @param {{ id: string }} order */
  async pay(order) {
    const sent = this.kafka.emit('paid', { key: order.id, value: order });
    if (isSafe) await lastValueFrom(sent);
  }
}

class Application {}

// The decorators are called as functions, so that the service needs no compiler.
Controller()(Billing);
Inject('KAFKA')(Billing, undefined, 0);
EventPattern('orders')(Billing.prototype, 'pay', Object.getOwnPropertyDescriptor(Billing.prototype, 'pay'));
Module({
  imports: [ClientsModule.register([{ name: 'KAFKA', transport: Transport.KAFKA, options }])],
  controllers: [Billing],
})(Application);

NestFactory.createMicroservice(Application, { transport: Transport.KAFKA, options }).then((app) => app.listen());
