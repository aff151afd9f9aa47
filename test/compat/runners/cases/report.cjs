// The failing test whose report is the same in every framework.
module.exports = async (kafka) => {
  await kafka.produce('orders', [{ value: 'a' }]);
  await kafka.produce('orders.dlq', [{ value: 'a' }]);
  await kafka.seek('billing', { to: 'earliest', topic: 'orders' });
  await kafka.fault({ api: 'Produce', topic: 'payments', error: 'NOT_ENOUGH_REPLICAS' });
  throw new Error('on purpose');
};
