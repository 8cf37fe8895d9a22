// @ts-check
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));

/** The module of Temporal's SDK that defines its Protobuf messages. It hands one large object to `addJSON`. */
export const temporalMessages = join('@temporalio', 'proto', 'protos', 'json-module.js');

/** Packages whose messages the SDK names itself, for example to decode the details of an error. */
const namedBySdk = new Set(['enums', 'errordetails', 'failure', 'sdk', 'rpc']);

/**
 * A Protobuf package, message, enumeration or service, as protobuf.js describes it.
 * @typedef {object} Definition
 * @property {Record<string, Definition>} [nested]
 * @property {Record<string, {type: string}>} [fields]
 * @property {Record<string, number>} [values]
 * @property {Record<string, {requestType: string, responseType: string}>} [methods]
 */

/**
 * Removes the messages that the CLI never sends or receives. Temporal's client builds a class for every message at start-up, which would
 * take a third of a short command's time.
 * @param {string} code of `temporalMessages`
 */
export function withoutUnusedMessages(code) {
  const call = '.addJSON(';
  const [start, end] = [code.indexOf(call) + call.length, code.lastIndexOf('});') + 1];
  const { temporal, google, grpc } = JSON.parse(code.slice(start, end));
  delete temporal.nested.api.nested.cloud;
  const used = { calls: findCalls(), messages: new Set() };
  for (;;) {
    const before = used.messages.size;
    const { nested } = keepUsed({ nested: { temporal, google, grpc } }, used, false);
    if (used.messages.size > before) continue;
    // Emits a JSON.parse call, because V8 parses JSON faster than an object literal.
    return `${code.slice(0, start)}JSON.parse(${JSON.stringify(JSON.stringify(nested))})${code.slice(end)}`;
  }
}

/** Returns the methods that the CLI or Temporal's WorkflowClient may call, spelled as in Protobuf: "DescribeNamespace". */
function findCalls() {
  const client = dirname(createRequire(import.meta.url).resolve('@temporalio/client'));
  const sources = [
    ...['connection.js', 'workflow-client.js'].map((file) => join(client, file)),
    ...['cli', 'client'].flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
        .filter((file) => file.endsWith('.ts'))
        .map((file) => join(root, folder, file)),
    ),
  ];
  const calls = sources.flatMap((path) => [...readFileSync(path, 'utf8').matchAll(/\.([a-z])(\w+)\(/g)]);
  return new Set(calls.map(([, first = '', rest]) => `${first.toUpperCase()}${rest}`));
}

/**
 * Returns a copy of a Protobuf package with only `used.calls` and `used.messages`. Extends `used.messages` by the types that they need, for
 * the next pass. Compares names without their packages, so it also keeps an unused message that has the name of a used one.
 * @param {Definition} definition
 * @param {{calls: ReadonlySet<string>, messages: Set<string>}} used
 * @param {boolean} keepsAll
 * @returns {Definition}
 */
function keepUsed({ nested = {} }, used, keepsAll) {
  const kept = Object.entries(nested).flatMap(([name, inner]) => {
    if (inner.methods !== undefined) {
      const called = Object.entries(inner.methods).filter(([method]) => used.calls.has(method));
      for (const [, { requestType, responseType }] of called) used.messages.add(requestType).add(responseType);
      const methods = called.map(([method, { requestType, responseType }]) => [method, { requestType, responseType }]);
      return [[name, { methods: Object.fromEntries(methods) }]];
    }
    const isMessage = inner.fields !== undefined || inner.values !== undefined;
    if (!isMessage) return inner.nested === undefined ? [] : [[name, keepUsed(inner, used, keepsAll || namedBySdk.has(name))]];
    if (!keepsAll && !used.messages.has(name)) return [];
    for (const type of typesIn(inner)) for (const part of type.split('.')) used.messages.add(part);
    return [[name, inner]];
  });
  return { nested: Object.fromEntries(kept) };
}

/**
 * @param {Definition} message
 * @returns {string[]}
 */
function typesIn({ fields = {}, nested = {} }) {
  return [...Object.values(fields).map(({ type }) => type), ...Object.values(nested).flatMap(typesIn)];
}
