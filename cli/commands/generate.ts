import { Argument, Option, type Command } from 'commander';
import { listRecipes, readRecipe } from '../arguments/addon-recipes.ts';
import { addGenerateFlags, generateFrom, readClusterFlags, type ClusterFlags, type GenerateFlags } from '../arguments/generate-flags.ts';
import type { TenantFlags } from '../arguments/tenant-flags.ts';
import { collectArgument } from '../flags.ts';
import { writeStory, writeDocument } from '../terminal.ts';
import { BUILT_IN_CLASSES } from '../../api/topology/built-in-classes.ts';

export function register(command: Command): void {
  command.description("Prints manifests of Cluster API's kinds.");
  addGenerateFlags(command.command('cluster').argument('<name>', "the cluster's name"))
    .option('--long', 'print each object, as clusterctl generate cluster does; it describes the same cluster')
    .addOption(
      new Option('--api-version <version>', "version of Cluster API's kinds; v1beta1 is always long")
        .choices(['v1beta1', 'v1beta2'])
        .default('v1beta2'),
    )
    .summary('print the manifest of a cluster')
    .description('Prints the manifest of a cluster. It names a built-in ClusterClass, and so fits on one screen.')
    .action(async (name: string, flags: GenerateFlags) => {
      writeDocument(await generateFrom(name, flags));
    });
  command
    .command('class')
    .addArgument(new Argument('<name>', "the class's name").choices(BUILT_IN_CLASSES))
    .summary('print a built-in ClusterClass with its variables')
    .description('Prints a built-in ClusterClass with its templates. To change it, give the copy another name.')
    .action(async (name: string) => writeDocument((await import('../../api/topology/print-class.ts')).printClass(name)));
  command
    .command('addon')
    .addArgument(new Argument('<name>', "the add-on's recipe").choices(listRecipes()))
    .summary('print an add-on: storage, load balancer, metrics or network')
    .description("Prints a HelmChartProxy for an add-on's upstream chart, which you can change and add to the manifest of a cluster.")
    .requiredOption('--cluster <name>', "name of the add-on's cluster")
    .option('--target-namespace <namespace>', 'namespace of the objects in the manifest')
    .action(async (name: string, flags: ClusterFlags) => {
      writeDocument(readRecipe(name, await readClusterFlags(flags)));
    });
  command
    .command('remediation-policy')
    .summary('print the built-in remediation rules')
    .description('Prints the built-in remediation rules as a RemediationPolicy, which you can change and add to the manifest of a cluster.')
    .requiredOption('--cluster <name>', "name of the policy's cluster")
    .option('--target-namespace <namespace>', 'namespace of the objects in the manifest')
    .action(async (flags: ClusterFlags) => {
      const { generateRemediationPolicy } = await import('../../api/generate/remediation-policy.ts');
      writeDocument(generateRemediationPolicy(await readClusterFlags(flags)));
    });
  command
    .command('tenant')
    .argument('<name>', "the tenant's name")
    .summary('print a tenant: Namespaces with admins, quota and network policy')
    .description('Prints a tenant as a ClusterResourceSet, which you can change and add to the manifest of a cluster (docs/tenants.md).')
    .requiredOption('--cluster <name>', "name of the tenant's cluster")
    .option('--namespace <name>', "a Namespace of the tenant; may be repeated (default: the tenant's name)", collectArgument)
    .option(
      '--admin-group <name>',
      'a group of the identity provider whose members are admins, with its prefix: oidc:NAME; may be repeated',
      collectArgument,
    )
    .option('--cpu <quantity>', 'quota of each Namespace: sum of the CPU limits', '4')
    .option('--memory <quantity>', 'quota of each Namespace: sum of the memory limits', '8Gi')
    .option('--storage <quantity>', 'quota of each Namespace: for volumes, and as much for ephemeral storage', '50Gi')
    .option('--pods <count>', 'quota of each Namespace: number of Pods', '50')
    .option('--pool', "run the tenant's Pods only on Nodes with its label and taint")
    .option('--target-namespace <namespace>', 'namespace of the objects in the manifest')
    .action(async (name: string, flags: TenantFlags) => {
      const { generateTenantFrom, warnOfSmallQuotas } = await import('../arguments/tenant-flags.ts');
      writeDocument(generateTenantFrom(name, flags));
      for (const warning of warnOfSmallQuotas(flags)) writeStory(`Warning: ${warning}`);
    });
  command
    .command('schema')
    .summary('print the JSON schema of manifests')
    .description('Prints the JSON schema of manifests, with which editors check and complete them (docs/manifests.md).')
    .action(async () => {
      // Imports the schema generator lazily, because no other command needs it.
      const { printManifestSchema } = await import('../../api/generate/manifest-schema.ts');
      writeDocument(printManifestSchema());
    });
}
