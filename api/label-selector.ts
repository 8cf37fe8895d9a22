type Labels = Readonly<Record<string, string>>;
type Requirement = {
  readonly key: string;
  readonly operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
  readonly values?: readonly string[] | undefined;
};

export type LabelSelector = { readonly matchLabels?: Labels | undefined; readonly matchExpressions?: readonly Requirement[] | undefined };

/** Returns whether a selector matches an object's labels. As in Kubernetes, all requirements must hold. */
export const selects = ({ matchLabels = {}, matchExpressions = [] }: LabelSelector, labels: Labels): boolean =>
  Object.entries(matchLabels).every(([key, value]) => valueOf(labels, key) === value) &&
  matchExpressions.every((requirement) => holds(requirement, valueOf(labels, requirement.key)));

/** Reads a label with Object.hasOwn, because a label named "constructor" would otherwise match Object.prototype. */
const valueOf = (labels: Labels, key: string): string | undefined => (Object.hasOwn(labels, key) ? labels[key] : undefined);

const holds = ({ operator, values = [] }: Requirement, value: string | undefined): boolean => {
  switch (operator) {
    case 'Exists':
      return value !== undefined;
    case 'DoesNotExist':
      return value === undefined;
    case 'In':
      return value !== undefined && values.includes(value);
    case 'NotIn':
      return value === undefined || !values.includes(value);
  }
};

/** Writes a selector in the form of the API's labelSelector parameter, such as "app=web,tier in (a,b),!canary". */
export const writeSelector = ({ matchLabels = {}, matchExpressions = [] }: LabelSelector): string =>
  [...Object.entries(matchLabels).map(([key, value]) => `${key}=${value}`), ...matchExpressions.map(writeRequirement)].join(',');

const writeRequirement = ({ key, operator, values = [] }: Requirement): string => {
  if (operator === 'Exists') return key;
  return operator === 'DoesNotExist' ? `!${key}` : `${key} ${operator.toLowerCase()} (${values.join(',')})`;
};

const REQUIREMENT =
  /^(?:!\s*(?<absent>[\w./-]+)|(?<key>[\w./-]+)(?:\s*(?<sign>==?|!=)\s*(?<value>[\w.-]*)|\s+(?<set>in|notin)\s*\((?<values>[\w.,\s-]*)\))?)$/;

/** Reads a selector as kubectl's -l does; undefined if it is not valid. */
export const readSelector = (text: string): LabelSelector | undefined => {
  const parts = text.trim() === '' ? [] : (`${text},`.match(/(?:\([^()]*\)|[^,])*,/g) ?? []);
  const matchExpressions = parts.flatMap((part) => readRequirement(part.slice(0, -1).trim()) ?? []);
  return matchExpressions.length === parts.length ? { matchExpressions } : undefined;
};

const readRequirement = (text: string): Requirement | undefined => {
  const { absent, key, sign, value = '', set, values = '' } = REQUIREMENT.exec(text)?.groups ?? {};
  if (absent !== undefined) return { key: absent, operator: 'DoesNotExist' };
  if (key === undefined) return undefined;
  if (sign !== undefined) return { key, operator: sign === '!=' ? 'NotIn' : 'In', values: [value] };
  if (set === undefined) return { key, operator: 'Exists' };
  return { key, operator: set === 'in' ? 'In' : 'NotIn', values: values.split(',').map((each) => each.trim()) };
};
