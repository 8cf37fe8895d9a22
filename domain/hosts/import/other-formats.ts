import { isMap, valueIn } from '../../../api/read/manifest-document.ts';
import { readEmbeddedYaml } from '../../../api/read/embedded-yaml.ts';
import { findNearest } from '../../../api/validation/suggestions.ts';

const GROUP_KEYS = ['hosts', 'children', 'vars'];

/** Formats that list hosts and are not YAML, each with a line that only it has. */
const FORMATS: readonly (readonly [line: RegExp, name: string])[] = [
  [/^\s*Host(Name)?\s+[^\s=]+\s*$/im, 'an SSH client configuration'],
  [/^\S+ (ssh-(rsa|ed25519)|ecdsa-sha2-\S+) AAAA/m, 'a known_hosts file'],
  [/^(127\.0\.0\.1|::1)\s+localhost\b/m, 'a hosts file like /etc/hosts'],
  [/^(resource|variable|module|provider) ".*\{\s*$/m, 'a Terraform configuration'],
];

/**
 * Names the format of a file that could not be read as a host list, for example "an Ansible playbook". Returns undefined if the file may
 * be a host list with mistakes.
 */
export function nameOtherFormat(text: string): string | undefined {
  const [value] = readEmbeddedYaml(text).values;
  return nameYaml(value) ?? FORMATS.find(([line]) => line.test(text))?.[1];
}

function nameYaml(value: unknown): string | undefined {
  if (Array.isArray(value)) {
    if (value.some((item) => valueIn(item, ['hosts']) !== undefined)) return 'an Ansible playbook';
    // YAML also reads a lone [GROUP] of an INI file as a list.
    return value.length > 1 || value.some(isMap) ? 'a list in YAML or JSON' : undefined;
  }
  if (!isMap(value)) return undefined;
  const { apiVersion, kind, plugin } = value;
  if (isName(apiVersion) && isName(kind)) return `a manifest of kind ${kind} (${apiVersion})`;
  if (isName(plugin)) return `the configuration of Ansible's inventory plugin ${plugin}, not what ansible-inventory --list prints`;
  if ('terraform_version' in value) return 'a Terraform state';
  const parts = Object.values(value);
  if (parts.some((part) => isMap(part) && 'sensitive' in part && 'value' in part)) return 'the output of Terraform';
  return 'all' in value || parts.some(hasGroupKey) || parts.every(isListOfNames)
    ? undefined
    : "YAML or JSON without Ansible's groups of hosts";
}

const isName = (value: unknown): value is string => typeof value === 'string' && /^[\w./-]{1,100}$/.test(value);

/** True if a value has a key of an Ansible group, even a mistyped one. */
const hasGroupKey = (value: unknown): boolean =>
  isMap(value) && Object.keys(value).some((key) => GROUP_KEYS.includes(key) || findNearest(key, GROUP_KEYS) !== undefined);

const isListOfNames = (value: unknown): boolean => Array.isArray(value) && value.every((item) => typeof item === 'string');
