// Preloaded into a broker's process. Every host name but localhost is unknown, as a container's name is outside its network, and no
// query reaches a name server.
const dns = require('node:dns');
const { isIP } = require('node:net');

const { lookup } = dns;
dns.lookup = (hostname, ...rest) => {
  if (hostname === 'localhost' || isIP(hostname) !== 0) return lookup(hostname, ...rest);
  const error = Object.assign(new Error(`getaddrinfo ENOTFOUND ${hostname}`), { code: 'ENOTFOUND', hostname });
  process.nextTick(rest.at(-1), error);
};
