// Stands in for kafka-node's optional dependency `snappy`, which needs a compiler. The framing is still kafka-node's.
const snappy = require('snappyjs');

exports.compress = (bytes, done) => setImmediate(done, null, snappy.compress(bytes));
exports.uncompress = (bytes, done) => setImmediate(done, null, snappy.uncompress(bytes));
