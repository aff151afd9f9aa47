/** Encodes the names in a generated certificate: the subject and the subject alternative names. */
import { bytesOfGroups, ipv6Groups } from '../../base/ip-text.ts';
import { encode, encodeOid, encodeSequence, Tag } from './der.ts';

const COMMON_NAME = { oid: '2.5.4.3', tag: Tag.UTF8_STRING };
const ATTRIBUTES = new Map<string, { readonly oid: string; readonly tag: number }>([
  ['CN', COMMON_NAME],
  ['C', { oid: '2.5.4.6', tag: Tag.PRINTABLE_STRING }],
  ['L', { oid: '2.5.4.7', tag: Tag.UTF8_STRING }],
  ['ST', { oid: '2.5.4.8', tag: Tag.UTF8_STRING }],
  ['STREET', { oid: '2.5.4.9', tag: Tag.UTF8_STRING }],
  ['O', { oid: '2.5.4.10', tag: Tag.UTF8_STRING }],
  ['OU', { oid: '2.5.4.11', tag: Tag.UTF8_STRING }],
  ['UID', { oid: '0.9.2342.19200300.100.1.1', tag: Tag.UTF8_STRING }],
  ['DC', { oid: '0.9.2342.19200300.100.1.25', tag: Tag.IA5_STRING }],
  ['EMAILADDRESS', { oid: '1.2.840.113549.1.9.1', tag: Tag.IA5_STRING }],
]);

const DNS_NAME = Tag.CONTEXT + 2;
const IP_ADDRESS = Tag.CONTEXT + 7;

export function encodeCommonName(commonName: string): Buffer {
  if (commonName === '') throw new RangeError('The subject of a certificate cannot be empty.');
  const attribute = encodeSequence(encodeOid(COMMON_NAME.oid), encode(COMMON_NAME.tag, Buffer.from(commonName)));
  return encodeSequence(encode(Tag.SET, attribute));
}

/** Encodes a name such as `CN=alice,OU=a+UID=7,O=Example\, Inc.`. Text without `=` is a common name. */
export function encodeSubject(subject: string): Buffer {
  if (!subject.includes('=')) return encodeCommonName(subject);
  const relativeNames = (subject.match(/(?:\\.|[^\\,])+/gs) ?? []).map((relativeName) => {
    const attributes = (relativeName.match(/(?:\\.|[^\\+])+/gs) ?? []).map(encodeAttribute);
    return encode(Tag.SET, ...attributes.sort(Buffer.compare));
  });
  // The text form (RFC 2253) lists the relative distinguished names in the reverse order of the encoding.
  return encodeSequence(...relativeNames.reverse());
}

function encodeAttribute(text: string): Buffer {
  const [, type = '', value = ''] = /^\s*(\w+)=(.+)$/s.exec(text) ?? [];
  const attribute = ATTRIBUTES.get(type.toUpperCase());
  if (attribute === undefined) {
    const types = [...ATTRIBUTES.keys()].join(', ');
    throw new RangeError(`"${text}" cannot be part of a certificate's subject. Use TYPE=value with one of ${types}.`);
  }
  return encodeSequence(encodeOid(attribute.oid), encode(attribute.tag, Buffer.from(value.replace(/\\(.)/gs, '$1'))));
}

/** Encodes DNS names and IP addresses as GeneralNames, without duplicates. */
export function encodeHosts(hosts: readonly string[]): Buffer {
  const names = new Map(hosts.map(encodeHost).map((name) => [name.toString('hex'), name]));
  return encodeSequence(...names.values());
}

function encodeHost(host: string): Buffer {
  // The URL parser validates addresses, writes IPv6 in hexadecimal groups and converts international names to ASCII.
  const url = `http://${host.includes(':') ? `[${host.replace(/^\[|\]$/g, '').replace(/%.*/, '')}]` : host}`;
  if (/[/\\?#@]/.test(host) || !URL.canParse(url)) {
    throw new RangeError(`"${host}" cannot be named in a certificate. Use a DNS name or an IP address.`);
  }
  const { hostname } = new URL(url);
  if (hostname.startsWith('[')) return encode(IP_ADDRESS, bytesOfGroups(ipv6Groups(hostname.slice(1, -1))!));
  if (/^[\d.]+$/.test(hostname)) return encode(IP_ADDRESS, Buffer.from(hostname.split('.').map(Number)));
  return encode(DNS_NAME, Buffer.from(hostname.replace(/\.$/, '')));
}
