// A NestJS application that reads its address at import. It applies its decorators as functions, so it needs no compiler.
const { Controller, Module } = require('@nestjs/common');
const { NestFactory } = require('@nestjs/core');
const { ClientKafka, MessagePattern, Transport } = require('@nestjs/microservices');
const { firstValueFrom } = require('rxjs');

const options = { client: { brokers: process.env.SHOP_BROKERS.split(',') } };

class Prices {
  total({ count }) {
    return { total: count * 3 };
  }
}
Reflect.decorate([MessagePattern('prices')], Prices.prototype, 'total', { value: Prices.prototype.total });
Controller()(Prices);

class Shop {}
Module({ controllers: [Prices] })(Shop);

exports.start = async () => {
  const app = await NestFactory.createMicroservice(Shop, {
    transport: Transport.KAFKA,
    options: { ...options, subscribe: { fromBeginning: true } },
    logger: false,
  });
  await app.listen();
  const client = new ClientKafka({ ...options, subscribe: { fromBeginning: true } });
  client.subscribeToResponseOf('prices');
  await client.connect();
  return {
    price: (count) => firstValueFrom(client.send('prices', { count })),
    close: () => Promise.all([client.close(), app.close()]),
  };
};
