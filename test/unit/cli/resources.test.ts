import { describe, expect, it, test } from 'vitest';
import { UsageError } from '../../../client/errors.ts';
import { parseNameOf, parseOneResource, parseResources, type ResourceKind, clusterOfOperation } from '../../../cli/arguments/resources.ts';

const all: readonly ResourceKind[] = ['cluster', 'machine', 'operation', 'kubeconfig'];

describe('parsing kinds and names on the command line', () => {
  test.each([
    [['clusters'], 'cluster', []],
    [['cluster', 'demo'], 'cluster', ['demo']],
    [['cl', 'demo', 'other'], 'cluster', ['demo', 'other']],
    [['Cluster/demo'], 'cluster', ['demo']],
    [['machine/demo-cp-x', 'ma/demo-cp-y'], 'machine', ['demo-cp-x', 'demo-cp-y']],
    [['machines.cluster.x-k8s.io'], 'machine', []],
    [['op', 'demo-create-1'], 'operation', ['demo-create-1']],
    [['kubeconfig', 'demo'], 'kubeconfig', ['demo']],
  ])('the CLI reads the arguments %j as the kind %j with the names %j', (args, kind, names) => {
    expect(parseResources(args, all)).toEqual({ kind, names });
  });

  test.each([
    [['pods'], 'does not take the kind'],
    [['cluster/demo', 'machine/x'], 'only one kind of resource'],
    [['cluster/demo', 'other'], 'all of them must be'],
    [['cluster/a/b'], 'all of them must be'],
    [['cluster', 'Demo'], 'is not a valid name'],
    [['cluster', '../etc'], 'is not a valid name'],
    [['cluster', 'a b'], 'is not a valid name'],
    [['cluster/'], 'is not a valid name'],
    [['cluster', '-x'], 'is not a valid name'],
  ])('the CLI refuses the arguments %j with a usage error', (args, message) => {
    expect(() => parseResources(args, all)).toThrow(message);
    expect(() => parseResources(args, all)).toThrow(UsageError);
  });

  it('if a command does not accept a kind, the error names that kind', () => {
    expect(() => parseResources(['machine', 'x'], ['cluster'])).toThrow('"machine"');
  });
});

describe('arguments with one name', () => {
  test.each([[['cluster', 'demo']], [['cluster/demo']]])("the CLI reads the object's name from the arguments %j", (args) => {
    expect(parseOneResource(args, ['cluster'])).toEqual({ kind: 'cluster', name: 'demo' });
    expect(parseNameOf('cluster', args)).toBe('demo');
  });

  it('the CLI accepts a name without a kind if the command takes only one kind', () => {
    expect(parseNameOf('cluster', ['demo'])).toBe('demo');
    expect(() => parseOneResource(['demo'], ['cluster'])).toThrow('does not take the kind');
    expect(() => parseOneResource(['cluster'], ['cluster'])).toThrow('name one cluster');
    expect(() => parseOneResource(['cluster', 'a', 'b'], ['cluster'])).toThrow('name one cluster');
  });
});

describe("finding the cluster from an operation's ID", () => {
  test.each([
    ['demo-create-1', 'demo'],
    ['my-create-1-delete-12', 'my-create-1'],
    ['a-b-c-adopt-3', 'a-b-c'],
  ])('the operation %s belongs to the cluster %s', (operation, cluster) => {
    expect(clusterOfOperation(operation)).toBe(cluster);
  });

  test.each(['demo', 'demo-create', 'demo-1', '-create-1'])('refuses %s as an operation ID', (operation) => {
    expect(() => clusterOfOperation(operation)).toThrow(UsageError);
  });
});
