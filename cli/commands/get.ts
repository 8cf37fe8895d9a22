import { InvalidArgumentError, type Command } from 'commander';
import { type LabelSelector, readSelector } from '../../api/label-selector.ts';
import { UsageError } from '../../client/errors.ts';
import { parseOneResource, parseResources } from '../arguments/resources.ts';
import { collectArgument, countArgument, durationArgument, refuseFlags } from '../flags.ts';
import type { KubeconfigFlags } from '../kubeconfig/get-kubeconfig.ts';
import { outputFormats, outputOption, type OutputFormat } from '../output.ts';
import type { ManifestFlags } from '../get/get-manifest.ts';

type GetFlags = KubeconfigFlags &
  ManifestFlags & {
    readonly output: OutputFormat;
    readonly cluster?: string;
    readonly selector?: LabelSelector;
    readonly watch?: true;
    readonly blocked?: true;
    readonly timeout?: number;
    readonly reason?: string;
    /** False with --no-headers; commander stores the flag under this name. */
    readonly headers: boolean;
  };

/**
 * Loads the command's implementation only when the command runs, because loading Temporal's client would delay messages about wrong flags.
 */
export function register(command: Command): void {
  command
    .description(
      'Lists clusters, their pools of workers, machines, operations, remediations of unhealthy machines, machines in breakfix, or the\n' +
        "versions that machines run. Or prints a cluster's kubeconfig or manifest.\n" +
        'Accepts singular and plural, short names (cl, md, kcp, ma, op) and KIND/NAME. `get hosts` is `host list`, and `get backups` is\n' +
        '`backup list`.',
    )
    .argument(
      '<kind>',
      'clusters, machinedeployments, machines, operations, remediations, breakfix, software, kubeconfig or manifest; or KIND/NAME',
    )
    .argument('[names...]', 'list only the objects with these names')
    .addOption(outputOption(outputFormats))
    .option('--no-headers', 'tables: leave out the header line')
    .option('--cluster <name>', 'list only objects of this cluster')
    .option('-l, --selector <selector>', 'clusters: only those with these labels, such as stage=prod,region!=eu', selectorArgument)
    .option('--blocked', 'operations: only those that wait for a person to decide')
    .option('-w, --watch', 'after listing, keep showing changes until Ctrl-C')
    .option('--timeout <duration>', 'with --watch: end after this long ("90s", "10m")', durationArgument)
    .option(
      '-f, --filename <file>',
      'kubeconfig: write it to this file (mode 0600) instead of to standard output; with --merge: merge into it',
    )
    .option('--merge', "kubeconfig: merge it into your own, by kubectl's rules: the files of $KUBECONFIG, or ~/.kube/config")
    .option('--keep-context', 'with --merge: leave current-context as it is')
    .option('--user <name>', 'kubeconfig: for this user instead of an administrator; RBAC decides what the user may do')
    .option('--group <name>', 'with --user: a group of the user; may be repeated', collectArgument)
    .option('--tenant <name>', 'kubeconfig: for an admin of this tenant; --user names the person')
    .option(
      '--ttl <duration>',
      'kubeconfig: how long the certificate is valid, 10m to 8760h (default: 24h with --user or --tenant, else 8760h)',
      durationArgument,
    )
    .option('--oidc', "kubeconfig: without a secret; it logs in at the ClusterLogin's provider with kubectl oidc-login")
    .option('--reason <text>', 'kubeconfig: what it is for; `slipway access list` shows it')
    .option('--revision <number>', 'manifest: as it was at this revision of `rollout history`', countArgument(1))
    .option('--show-secrets', 'manifest: with its commands, files and secrets, instead of references to the store')
    .action(async (first: string, rest: readonly string[], flags: GetFlags) => {
      const { kind, names } = parseResources(
        [first, ...rest],
        [
          'cluster',
          'machinedeployment',
          'kubeadmcontrolplane',
          'machine',
          'operation',
          'remediation',
          'breakfix',
          'software',
          'kubeconfig',
          'manifest',
        ],
      );
      if (kind === 'manifest') {
        refuseFlags(flags, [...listFlags, ...kubeconfigFlags], 'does not apply to manifest');
        if (flags.output !== 'table' && flags.output !== 'yaml') throw new UsageError({ what: 'a manifest is always YAML' });
        const { name } = parseOneResource([first, ...rest], ['manifest']);
        return (await import('../get/get-manifest.ts')).getManifest(name, flags);
      }
      refuseFlags(flags, ['revision', 'showSecrets'], 'applies only to manifest');
      if (kind === 'kubeconfig') refuseFlags(flags, listFlags, 'does not apply to kubeconfig');
      else refuseFlags(flags, kubeconfigFlags, 'applies only to kubeconfig');
      // `get kubeconfig` refuses formats such as JSON before it issues a certificate, because the kubeconfig is always YAML.
      if (kind === 'kubeconfig' && flags.output !== 'table' && flags.output !== 'yaml') {
        throw new UsageError({
          what: `-o ${flags.output} does not apply to kubeconfig, which is always YAML`,
          next: ['kubectl --kubeconfig FILE config view --raw -o json   (converts a kubeconfig that -f wrote to JSON)'],
        });
      }
      if (kind === 'kubeconfig') return (await import('../kubeconfig/get-kubeconfig.ts')).writeKubeconfig(names, flags);
      if (kind === 'software') {
        refuseFlags(flags, ['selector', 'watch', 'timeout', 'blocked'], 'does not apply to software');
        if (names.length > 0) refuseFlags(flags, ['cluster'], 'does not apply together with names, which are those of clusters');
        const { listSoftware } = await import('../get/list-software.ts');
        return listSoftware(flags.cluster === undefined ? names : [flags.cluster], flags);
      }
      if (flags.timeout !== undefined && flags.watch !== true) throw new UsageError({ what: '--timeout needs --watch' });
      if (flags.blocked === true && kind !== 'operation') throw new UsageError({ what: '--blocked applies only to operations' });
      if (kind !== 'cluster' || names.length > 0) refuseFlags(flags, ['selector'], 'applies only to clusters, and not together with names');
      const asked = {
        kind,
        names,
        cluster: flags.cluster,
        selector: flags.selector,
        blocked: flags.blocked === true,
        format: { output: flags.output, headers: flags.headers },
      };
      if (flags.watch !== true) return (await import('../get/list-views.ts')).listViews(asked);
      return (await import('../get/watch-views.ts')).watchViews(asked, flags.timeout);
    });
}

const kubeconfigFlags = ['filename', 'merge', 'keepContext', 'user', 'group', 'tenant', 'ttl', 'oidc', 'reason'] as const;
const listFlags = ['cluster', 'selector', 'watch', 'timeout', 'blocked'] as const;

function selectorArgument(text: string): LabelSelector {
  const selector = readSelector(text);
  if (selector === undefined) {
    throw new InvalidArgumentError('use key=value, key!=value, key, !key or "key in (a,b)", with commas between them.');
  }
  return selector;
}
