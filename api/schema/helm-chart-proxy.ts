import { z } from 'zod';
import { DEFAULT_HELM_TIMEOUT_MS, DEFAULT_MAX_HISTORY } from '../helm-release.ts';
import { checkAtLeast, checkDuration, parseDuration, writeSeconds } from '../validation/durations.ts';
import { checkNamespace, checkObjectName, isObjectName } from '../validation/names.ts';
import { checkThat, conflictsWith, type Check } from '../validation/wrong.ts';
import { addWrong, integer, notSupported, object, orUnset, text } from './fields.ts';
import { labelSelector } from './label-selector.ts';
import { headOf, status } from './metadata.ts';

const checkRepository: Check<string> = (address) => {
  const url = URL.parse(address);
  if (url === null || !['https:', 'http:', 'oci:'].includes(url.protocol) || url.host === '') {
    return { message: 'is not the address of a chart repository', expected: 'begin it with https://, http:// or oci://' };
  }
  if (url.username === '' && url.password === '' && url.search === '') return undefined;
  return {
    reason: 'Forbidden',
    message: 'must not hold a login or a query',
    expected: 'put the login into the Secret of spec.credentials',
  };
};

const checkChartName = checkThat(/^\w[\w.-]*(\/\w[\w.-]*)*$/, {
  message: 'is not the name of a chart',
  expected: 'write the name alone, such as "metrics-server"; its repository belongs into repoURL, and its version into version',
});

/** Helm's own rule for the name of a release. */
export const checkReleaseName = checkThat((name) => name.length <= 53 && isObjectName(name), {
  message: 'is not a valid name of a Helm release',
  expected: 'set spec.releaseName to at most 53 lower case letters, digits, "-" and "."',
});

const checkVersion = checkThat(/^[\w~^<>=*][\w.+~^<>=!*|, -]{0,99}$/, {
  message: 'is not a version or a range of versions',
  expected: 'write it in quotes, such as "1.2.3" or "~1.2"',
});

const checkAtMostAnHour = checkThat((duration) => (parseDuration(duration) ?? 0) <= 3_600_000, {
  message: 'must be at most one hour',
  expected: 'write a duration such as "30m"',
});

const flag = (description: string) => z.boolean().optional().describe(description);

const secretReference = object({
  name: text(checkObjectName).describe('Name of a Secret of the manifest.'),
  namespace: orUnset(text(checkNamespace)).describe('Slipway finds the Secret by its name alone.'),
});

const upgrade = object({
  force: flag("Replaces objects instead of patching them (helm's `--force-replace`)."),
  resetValues: flag("Uses only the chart's values and `valuesTemplate`, as Slipway does by default."),
  reuseValues: flag("Merges the values into the last revision's."),
  resetThenReuseValues: flag("Merges the values into the new chart's defaults and the last revision's own values."),
  recreate: notSupported('Helm 4 no longer recreates Pods', "leave it out; most charts restart their Pods by a checksum's annotation"),
  maxHistory: integer({ min: 0, max: 1000, expected: 'use a number from 0 to 1000' })
    .optional()
    .meta({ description: 'Revisions that helm keeps; 0: all.', default: DEFAULT_MAX_HISTORY }),
  cleanupOnFail: flag('Deletes the new objects of a failed upgrade.'),
}).superRefine((chosen, context) => {
  const [first, second] = (['resetValues', 'reuseValues', 'resetThenReuseValues'] as const).filter((name) => chosen[name] === true);
  if (first !== undefined && second !== undefined) addWrong(context, [second], conflictsWith(first));
});

const options = object({
  disableHooks: flag("Runs none of the chart's hooks."),
  wait: flag('Makes helm wait before it runs the hooks that follow an install or upgrade. Slipway waits for the workloads in any case.'),
  waitForJobs: flag('Waits for Jobs too. It implies `wait`.'),
  atomic: flag('Rolls a failed upgrade back, and uninstalls a failed install. It implies `wait`.'),
  timeout: text(checkDuration, checkAtLeast(1000, 'one second', '10m'), checkAtMostAnHour)
    .optional()
    .meta({ description: 'Longest wait for a hook, and for the workloads.', default: writeSeconds(DEFAULT_HELM_TIMEOUT_MS / 1000) }),
  skipCRDs: flag("Does not install the chart's folder `crds`."),
  disableOpenAPIValidation: flag("Does not check objects against the API server's schemas."),
  takeOwnership: flag('Takes over objects that exist and belong to no release.'),
  dependencyUpdate: notSupported('Slipway installs the archive as it is', 'leave it out; a packaged chart holds its dependencies'),
  // Cluster API's name for the option SubNotes.
  options: notSupported("Slipway does not show a chart's notes", 'leave it out, and run helm get notes'),
  enableClientCache: flag('Has no effect, because Slipway keeps every chart.'),
  install: object({
    createNamespace: z.boolean().optional().meta({ description: 'Creates the Namespace if it is missing.', default: true }),
    includeCRDs: flag('Has no effect, as in helm install: CRDs are installed unless `skipCRDs` is set.'),
  }).optional(),
  upgrade: upgrade.optional(),
  uninstall: object({
    keepHistory: flag("Keeps the release's revisions in the cluster."),
    description: text().optional().describe('Description of the last revision.'),
  }).optional(),
});

/** Schema of the HelmChartProxy of Cluster API's add-on provider for Helm. */
export const helmChartProxySchema = object({
  ...headOf('HelmChartProxy'),
  spec: object({
    clusterSelector: labelSelector().describe('Selects the Cluster by its labels. An empty selector selects every Cluster.'),
    repoURL: text(checkRepository).describe("Address of the chart's repository: `https://…`, `http://…` or `oci://…`."),
    chartName: text(checkChartName).describe('Name of the chart in the repository.'),
    version: orUnset(text(checkVersion)).describe('Version of the chart. With a range or none, each apply takes the newest that fits.'),
    releaseName: orUnset(text(checkReleaseName)).describe('Default: the name of the HelmChartProxy.'),
    namespace: orUnset(text(checkNamespace)).meta({ description: 'Namespace of the release.', default: 'default' }),
    valuesTemplate: z
      .string()
      .optional()
      .describe("The chart's values: YAML, as a Go template with Sprig over `.Cluster`, `.ControlPlane` and `.InfraCluster`."),
    reconcileStrategy: z
      .enum(['', 'Continuous', 'InstallOnce'])
      .optional()
      .meta({ description: 'With InstallOnce, the release is never upgraded or uninstalled.', default: 'Continuous' }),
    options: options.optional(),
    credentials: object({
      secret: secretReference,
      key: orUnset(text()).meta({
        description: "Key of the Secret with Docker's `config.json`. A Secret with the keys `username` and `password` works too.",
        default: 'config.json',
      }),
    }).optional(),
    tlsConfig: object({
      caSecret: secretReference.optional().describe('Secret whose key `ca.crt` has the certificate authorities of the repository.'),
      insecureSkipTLSVerify: flag("Does not check the repository's certificate."),
    }).optional(),
  }),
  status,
});
